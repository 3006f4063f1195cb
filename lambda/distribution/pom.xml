<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.berth</groupId>
    <artifactId>balancer-distribution</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../ops-scripts/distribution/pom.xml</relativePath>
  </parent>
  <artifactId>distribution</artifactId>
  <packaging>pom</packaging>
  <description>Packs all of Berth as an archive and as the Debian packages berth and berth-tools, and tests them as an operator uses them</description>

  <properties>
    <berth.package>berth</berth.package>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>lambda-commands</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>drills</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>deb</id>
      <activation><property><name>!skipDeb</name></property></activation>
      <properties>
        <berth.tools.deb>${project.build.directory}/berth-tools_${project.version}_all.deb</berth.tools.deb>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.vafer</groupId><artifactId>jdeb</artifactId>
            <executions>
              <execution>
                <id>tools</id><phase>package</phase><goals><goal>jdeb</goal></goals>
                <configuration>
                  <deb>${berth.tools.deb}</deb>
                  <controlDir>${project.basedir}/src/deb/tools</controlDir>
                  <dataSet combine.self="override">
                    <data>
                      <type>archive</type><src>${berth.archive}</src>
                      <includes>*/lib/proof/*.jar</includes>
                      <mapper><type>perm</type><strip>1</strip><prefix>/usr/share/berth</prefix><filemode>644</filemode></mapper>
                    </data>
                    <data><type>link</type><linkName>/usr/share/doc/berth-tools</linkName><linkTarget>berth</linkTarget></data>
                    <data><type>file</type><src>${berth.shared}/deb/lintian-overrides</src><dst>/usr/share/lintian/overrides/berth-tools</dst></data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <tools.deb>${berth.tools.deb}</tools.deb>
                <balancer.deb>${berth.scripts}/distribution/target/berth-balancer_${project.version}_all.deb</balancer.deb>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
