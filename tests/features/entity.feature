Feature: Entity
  Other systems change the entity by sending commands. The outcome of an accepted command is an
  event that describes the change. A refused command gets an error code, and changes nothing.

  Scenario: A new entity is created
    When the entity is created
    Then the outcome is "Created"
    And the entity has no value
    And the entity has version 1

  Scenario: The id is generated if the sender omits it
    When the entity is created without an id
    Then the outcome is "Created"
    And the entity can be found by the id in the outcome

  Scenario: The value is updated
    Given the entity exists
    When the value is updated to "blue"
    Then the outcome is "Updated"
    And the outcome has the value "blue"
    And the entity has the value "blue"
    And the entity has version 2

  Scenario: An unknown entity cannot be changed
    When the value is updated to "blue"
    Then the command is refused with "not-found"
    And the reason names the id

  Scenario: The same entity cannot be created twice
    Given the entity exists
    When the entity is created again
    Then the command is refused with "already-exists"
    And the reason names the id
    And the entity has version 1
