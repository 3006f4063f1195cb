<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.berth</groupId>
    <artifactId>berth</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>support</artifactId>

  <dependencies>
    <!-- The test library uses JUnit, which the modules that use the library bring themselves. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- The contract, so that tests and checkers read its tables. -->
      <resource>
        <directory>${project.basedir}/../../docs/internals/protocol</directory>
        <includes><include>tables.md</include></includes>
        <targetPath>io/berth/contract</targetPath>
      </resource>
    </resources>
  </build>
</project>
