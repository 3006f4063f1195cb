<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- What the formatter can't see. Every rule fails the build; CONTRIBUTING.md says why each is there. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <property name="charset" value="UTF-8"/>
  <module name="SuppressionSingleFilter">
    <!-- Tools and launchers talk to people; nothing else does. -->
    <property name="id" value="systemOut"/>
    <property name="files" value="[\\/](ops-scripts|commands|drills|soak|system-tests|simulation|support)[\\/]|[\\/]src[\\/]test[\\/]|[\\/](BerthEventStore|BerthFrontEnd|BerthNode|BerthRelay|BerthWorker|Seat|Standby|SpawnHelper|BackupProcess|Loader|EchoNode|JraftServer|UnreplicatedServer)\.java$"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="sleepInTest"/>
    <property name="files" value="[\\/]src[\\/]main[\\/]"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="checks" value="MissingJavadocType"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>
  <module name="SuppressionSingleFilter">
    <!-- The trace of a function's error belongs into the function's log. -->
    <property name="id" value="stackTrace"/>
    <property name="files" value="[\\/]Handler(Sandbox|Bootstrap)\.java$"/>
  </module>
  <module name="FileTabCharacter">
    <property name="eachLine" value="true"/>
  </module>
  <module name="FileLength">
    <property name="max" value="1000"/>
  </module>
  <module name="NewlineAtEndOfFile">
    <property name="lineSeparator" value="lf"/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="\s+$"/>
    <property name="message" value="white space at the end of a line"/>
  </module>
  <module name="TreeWalker">
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <module name="MethodLength">
      <property name="max" value="70"/>
      <property name="countEmpty" value="false"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="systemOut"/>
      <property name="format" value="System\.(out|err)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="only tools and launchers print: take a PrintStream or an error handler"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="stackTrace"/>
      <property name="format" value="\.printStackTrace\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="say what happened in one line, or hand it to the error handler"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="sleepInTest"/>
      <property name="format" value="Thread\.sleep\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="wait for a condition with a deadline"/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="RedundantImport"/>
    <module name="IllegalImport">
      <property name="illegalPkgs" value="sun, jdk.internal"/>
    </module>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
    <module name="EqualsHashCode"/>
    <module name="StringLiteralEquality"/>
    <module name="FallThrough"/>
    <module name="EmptyStatement"/>
    <module name="EmptyCatchBlock">
      <property name="exceptionVariableName" value="ignored|expected"/>
    </module>
    <module name="ModifierOrder"/>
    <module name="UpperEll"/>
    <module name="ArrayTypeStyle"/>
  </module>
</module>
