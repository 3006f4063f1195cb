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
  <artifactId>runtimes</artifactId>

  <properties>
    <forkCount>${berth.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>worker</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>event-client</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>images</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>isolation</artifactId></dependency>
    <!-- Runs Java functions that were written for Lambda, in their sandboxes; the worker only copies its jars. -->
    <dependency>
      <groupId>com.amazonaws</groupId><artifactId>aws-lambda-java-runtime-interface-client</artifactId><version>2.10.1</version>
      <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>annotations</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The interfaces of the hooks that redirect a function's own SDK. The worker does not load them. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sdk-core</artifactId><scope>provided</scope></dependency>
    <dependency>
      <groupId>com.amazonaws</groupId><artifactId>aws-java-sdk-core</artifactId><version>1.12.797</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The fixtures that play the worker's protocol to a sandbox. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>add-test-source</goal></goals>
            <configuration><sources><source>../../services/worker/src/fixtures/java</source></sources></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
