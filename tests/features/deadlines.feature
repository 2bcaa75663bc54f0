Feature: Time passes in a scenario

  Scenario: A timer rings when its time has come
    Given a timer for an hour
    And 59 minutes have passed
    When the due follow-ups are applied
    Then the outcome is "Started"
    When 1 minute passes
    Then the outcome is "Rung"
