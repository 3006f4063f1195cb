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
  <artifactId>system-tests</artifactId>

  <properties>
    <forkCount>${berth.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>drills</artifactId></dependency>
    <dependency>
      <groupId>io.berth</groupId><artifactId>test-cluster</artifactId><scope>test</scope>
      <!-- Its own exclusions would otherwise remove libraries that real workers need. -->
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.berth</groupId><artifactId>worker-library</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>uk.co.real-logic</groupId><artifactId>sbe-tool</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>lambda</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables><io.berth.short.lived>true</io.berth.short.lived></systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>long-tests</id>
      <properties>
        <berth.class.archive>${project.build.directory}/class-archive/classes.jsa</berth.class.archive>
      </properties>
      <dependencies>
        <!-- It brings no jars, but must be built first. -->
        <dependency>
          <groupId>io.berth</groupId><artifactId>brokers</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>class-archive</id>
                <phase>process-test-classes</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <!-- A short warm-up loads the classes of a call. -->
                  <environmentVariables><BERTH_WARM_UP_CALLS>400</BERTH_WARM_UP_CALLS></environmentVariables>
                  <arguments>
                    <argument>--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED</argument>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>-Dio.berth.short.lived=true</argument>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>io.berth.system.ClassArchiveMaker</argument>
                    <argument>${berth.class.archive}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <io.berth.class.archive>${berth.class.archive}</io.berth.class.archive>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
