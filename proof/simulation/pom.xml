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
  <artifactId>simulation</artifactId>

  <properties>
    <berth.untested>%regex[.*/(events/.*|EventMutantsTest.java)]</berth.untested>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>history</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>cluster-node</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>worker</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration><testExcludes><testExclude>${berth.untested}</testExclude></testExcludes></configuration>
      </plugin>
      <plugin>
        <!-- Simulations run on virtual time, so the methods of a test class can share the processors. -->
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = concurrent
              junit.jupiter.execution.parallel.mode.classes.default = same_thread
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 2
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Adds the simulation of the event store, which belongs to the platform. -->
      <id>lambda</id>
      <activation><file><exists>${basedir}/../../lambda</exists></file></activation>
      <properties><berth.untested>nothing</berth.untested></properties>
      <dependencies>
        <dependency><groupId>io.berth</groupId><artifactId>event-store</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
