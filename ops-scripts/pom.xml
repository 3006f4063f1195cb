<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.berth</groupId>
    <artifactId>berth</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>
  <artifactId>ops-scripts</artifactId>

  <properties>
    <forkCount>${berth.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>cluster-node</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>worker</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>front-end</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>registry</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>relay</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>documents</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
    <!-- KeptLogsTest runs a test that fails. -->
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The version that the command prints comes from the manifest. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
