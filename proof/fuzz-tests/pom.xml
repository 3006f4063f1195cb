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
  <artifactId>fuzz-tests</artifactId>

  <properties>
    <!-- Coverage-guided fuzzing of the JVM on libFuzzer; maintained, and runs on JDK 17 and 25. Only in the profile. -->
    <jazzer.version>0.30.0</jazzer.version>
    <!-- Seconds for each target. -->
    <fuzz.seconds>60</fuzz.seconds>
    <!-- A target by its name, or all. -->
    <fuzz.target>all</fuzz.target>
    <!-- Where inputs that reach something new are kept, a directory for each target. -->
    <fuzz.corpus>${project.build.directory}/fuzz-corpus</fuzz.corpus>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>cluster-node</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>worker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>templates</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>drills</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource><directory>${project.basedir}/src/test/resources</directory></testResource>
      <testResource><directory>${maven.multiModuleProjectDirectory}/config/test-resources</directory></testResource>
      <testResource>
        <!-- Sound examples of every message. -->
        <directory>${maven.multiModuleProjectDirectory}/sbe-schemas/src/test/resources</directory>
        <includes><include>golden/**</include></includes>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <!-- There is nothing but tests in here. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>fuzz</id>
      <dependencies>
        <dependency>
          <groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version><scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>fuzz</id>
                <phase>test</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>java</executable>
                  <classpathScope>test</classpathScope>
                  <workingDirectory>${project.build.directory}</workingDirectory>
                  <arguments>
                    <argument>--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED</argument>
                    <argument>-Dfuzz.seconds=${fuzz.seconds}</argument>
                    <argument>-Dfuzz.target=${fuzz.target}</argument>
                    <argument>-Dfuzz.corpus=${fuzz.corpus}</argument>
                    <argument>-Dfuzz.kept=${project.basedir}/src/test/resources/corpus</argument>
                    <argument>-Dfuzz.jvm=${berth.opens}</argument>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>io.berth.fuzz.FuzzSession</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
