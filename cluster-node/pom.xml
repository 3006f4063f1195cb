<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.berth</groupId>
    <artifactId>berth</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>
  <artifactId>cluster-node</artifactId>

  <properties>
    <forkCount>${berth.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>sbe-schemas</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>media-driver</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>control</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>authority</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>code-store</artifactId></dependency>
    <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId></dependency>
    <!-- The overview for "berth top"; loaded when one is asked for. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
