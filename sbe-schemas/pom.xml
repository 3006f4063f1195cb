<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.berth</groupId>
    <artifactId>berth</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>
  <artifactId>sbe-schemas</artifactId>

  <properties>
    <forkCount>${berth.forks}</forkCount>
    <sbe.generator>
      -XX:TieredStopAtLevel=1 ${berth.opens} -Dsbe.validation.stop.on.error=true -Dsbe.validation.warnings.fatal=true
      -Dsbe.java.generate.interfaces=true -Dsbe.decode.unknown.enum.values=true -cp %classpath uk.co.real_logic.sbe.SbeTool
      src/main/resources/sbe/berth-protocol.xml src/main/resources/sbe/berth-payload.xml src/main/resources/sbe/berth-snapshot.xml
    </sbe.generator>
  </properties>

  <dependencies>
    <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>common</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
    <!-- Generates the codecs, and in tests the stock ones for other languages, which must read the golden vectors. -->
    <dependency><groupId>uk.co.real-logic</groupId><artifactId>sbe-tool</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <!-- The generator reads system properties, which a parallel build replaces, so it gets its own JVM. -->
        <configuration>
          <executable>${java.home}/bin/java</executable>
          <classpathScope>test</classpathScope>
        </configuration>
        <executions>
          <execution>
            <id>generate-codecs</id>
            <phase>generate-sources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <commandlineArgs>-Dsbe.target.language=Java "-Dsbe.output.dir=${project.build.directory}/sbe-output/java" ${sbe.generator}</commandlineArgs>
            </configuration>
          </execution>
          <!-- The generator has every encoder write the newest version of the schema. -->
          <execution>
            <id>lowest-versions</id>
            <phase>generate-sources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>${project.basedir}/src/build/EncoderVersions.java</argument>
                <argument>${project.build.directory}/sbe-output/java</argument>
                <argument>${project.basedir}/src/main/resources/sbe</argument>
                <argument>${project.build.directory}/generated-sources/sbe</argument>
              </arguments>
            </configuration>
          </execution>
          <!-- For the round trip of the golden vectors through another language. -->
          <execution>
            <id>generate-cpp-codecs</id>
            <phase>generate-test-sources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <commandlineArgs>-Dsbe.target.language=Cpp "-Dsbe.output.dir=${project.build.directory}/sbe-output/cpp" ${sbe.generator}</commandlineArgs>
            </configuration>
          </execution>
          <execution>
            <id>lowest-versions-cpp</id>
            <phase>generate-test-sources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>${project.basedir}/src/build/EncoderVersions.java</argument>
                <argument>${project.build.directory}/sbe-output/cpp</argument>
                <argument>${project.basedir}/src/main/resources/sbe</argument>
                <argument>${project.build.directory}/generated-sources/sbe-cpp</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <phase>generate-sources</phase>
            <goals><goal>add-source</goal></goals>
            <configuration><sources><source>${project.build.directory}/generated-sources/sbe</source></sources></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
