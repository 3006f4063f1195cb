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
  <artifactId>event-store</artifactId>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>event-client</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>cluster-node</artifactId></dependency>
    <!-- The leader calls functions as a front end does. -->
    <dependency><groupId>io.berth</groupId><artifactId>invoker</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>functions</artifactId></dependency>
    <!-- It does the registry's tasks that concern events. -->
    <dependency><groupId>io.berth</groupId><artifactId>registry</artifactId></dependency>
    <dependency>
      <groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version>
      <classifier>${rocksdb.classifier}</classifier>
    </dependency>
    <dependency><groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId><version>${cron.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>sqs</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- The SDK's smallest HTTP client. The two excluded above bring twenty jars and a second version of Netty. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <!-- Silences those libraries, whose failures appear in a mapping's state instead. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
