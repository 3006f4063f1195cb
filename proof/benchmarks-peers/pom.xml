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
  <artifactId>benchmarks-peers</artifactId>
  <description>What Berth is measured against; built with -Pbenchmarks, never shipped</description>

  <properties>
    <!-- Apache-2.0. The newest release of JRaft that resolves from Maven Central. -->
    <jraft.version>1.3.14</jraft.version>
    <!-- Apache-2.0. The messages and the service of etcd, generated; of its client only these. -->
    <jetcd.version>0.8.6</jetcd.version>
    <!-- Apache-2.0. gRPC with its own copy of Netty, so that JRaft's can be another. -->
    <grpc.version>1.76.0</grpc.version>
    <!-- BSD-3-Clause. What gRPC needs; runs the messages that JRaft generated with 3.5 as well. -->
    <protobuf.version>3.25.8</protobuf.version>
    <!-- Apache-2.0. JRaft asks for 4.1.42, which newer JDKs reject; 4.1 stays compatible. -->
    <netty.version>4.1.124.Final</netty.version>
    <!-- MIT. JRaft logs by it; only warnings are printed. -->
    <slf4j.version>1.7.36</slf4j.version>
    <berth.jraft.opens>--add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/java.util=ALL-UNNAMED --add-opens java.base/java.util.concurrent=ALL-UNNAMED --add-opens java.base/java.io=ALL-UNNAMED --add-opens java.base/java.math=ALL-UNNAMED</berth.jraft.opens>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>benchmarks</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>cluster-node</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>media-driver</artifactId></dependency>
    <!-- The Raft library that the state machine runs behind. -->
    <dependency>
      <groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>${jraft.version}</version>
      <exclusions>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-all</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <!-- The client of etcd: generated messages on a bare gRPC channel, which is faster than the client library around them. -->
    <dependency>
      <groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId><version>${jetcd.version}</version>
      <exclusions>
        <exclusion><groupId>io.vertx</groupId><artifactId>vertx-grpc</artifactId></exclusion>
        <exclusion><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><version>${grpc.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- What "berth bench" puts on the class path beside the distribution's own libraries. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.berth,io.aeron,org.agrona,org.hdrhistogram,org.openjdk.jmh</excludeGroupIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><outputDirectory>${project.build.directory}/lib</outputDirectory></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${berth.opens} ${berth.jraft.opens} -Xmx1g -XX:+UseSerialGC</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
