<?xml version="1.0" encoding="UTF-8"?>
<component-set>
  <components>
    <component>
      <role>org.apache.maven.eventspy.EventSpy</role>
      <role-hint>independent-tests</role-hint>
      <implementation>IndependentTests</implementation>
    </component>
  </components>
</component-set>
