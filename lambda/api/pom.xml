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
  <artifactId>lambda-api</artifactId>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>front-end</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>event-client</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>functions</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>deployments</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>front-end</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-aws</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
