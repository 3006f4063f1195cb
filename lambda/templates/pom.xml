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
  <artifactId>templates</artifactId>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>event-client</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>http-routes</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>documents</artifactId></dependency>
    <dependency><groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId><version>${cron.version}</version></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>images</artifactId></dependency>
    <!-- Reads samconfig.toml, with its dotted keys and multi-line values. -->
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-toml</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
