Feature: Payment

  Scenario: A payment causes a receipt
    Given an order was placed
    When it is paid
    Then the outcome is "Paid"
    And the task "SendReceipt" is due

  Scenario: An unpaid order expires
    Given an order was placed
    When 30 minutes pass
    Then the order is "expired"
