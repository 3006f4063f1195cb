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
  <artifactId>drills</artifactId>
  <description>Real processes under faults and load, and the commands that prove or measure</description>

  <properties>
    <forkCount>${berth.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>ops-scripts</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>lambda-commands</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>soak</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>simulation</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>benchmarks</artifactId></dependency>
    <!-- Reads the quoted cells of traces. -->
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-csv</artifactId></dependency>
  </dependencies>
</project>
