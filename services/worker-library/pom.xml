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
  <artifactId>worker-library</artifactId>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>function-api</artifactId></dependency>
    <!-- The exclusions leave out what only a worker's own process needs. ClassPathTest lists what remains. -->
    <dependency>
      <groupId>io.berth</groupId><artifactId>worker</artifactId>
      <exclusions>
        <exclusion><groupId>io.berth</groupId><artifactId>http-client</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>io.prometheus</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
