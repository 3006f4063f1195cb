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
  <artifactId>soak</artifactId>
  <description>The commands soak and failover, with the load and the harness that the drills share</description>

  <properties>
    <forkCount>${berth.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>ops-scripts</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>history</artifactId></dependency>
    <!-- The soak test signs its requests with AWS's own signer. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-aws</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
