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
  <artifactId>balancer-distribution</artifactId>
  <packaging>pom</packaging>
  <description>Packs the archive and the Debian package berth-balancer. A larger package inherits these steps</description>

  <properties>
    <berth.package>berth-balancer</berth.package>
    <!-- This path must also hold in a module that inherits it. -->
    <berth.scripts>${project.basedir}/../../ops-scripts</berth.scripts>
    <!-- CI sets this after its first build, so that the archive and the package are built only once. -->
    <skipPackages>false</skipPackages>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>ops-scripts</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>soak</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- ops-scripts/target/<package>-<version>.tar.gz with bin, conf, docs, examples and lib. -->
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <descriptors><descriptor>${berth.scripts}/distribution/distribution.xml</descriptor></descriptors>
          <outputDirectory>${berth.scripts}/target</outputDirectory>
          <finalName>${berth.package}-${project.version}</finalName>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <skipAssembly>${skipPackages}</skipAssembly>
          <tarLongFileMode>posix</tarLongFileMode>
        </configuration>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The Debian package in target. A profile, so that ops-scripts/berth does not even fetch its plugins. -->
      <id>deb</id>
      <activation><property><name>!skipDeb</name></property></activation>
      <properties>
        <berth.archive>${berth.scripts}/target/${berth.package}-${project.version}.tar.gz</berth.archive>
        <berth.shared>${berth.scripts}/distribution/src</berth.shared>
        <berth.deb>${project.build.directory}/${berth.package}_${project.version}_all.deb</berth.deb>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <skip>${skipPackages}</skip>
            </configuration>
            <executions>
              <execution>
                <id>gzip</id><phase>prepare-package</phase><goals><goal>exec</goal></goals>
                <configuration>
                  <commandlineArgs>-XX:TieredStopAtLevel=1 "${berth.shared}/build/Gzip.java" ${project.version} target/deb "${berth.shared}/deb/changelog" "${berth.shared}/deb/berth.1"</commandlineArgs>
                </configuration>
              </execution>
              <execution>
                <id>linux-jars</id><phase>prepare-package</phase><goals><goal>exec</goal></goals>
                <configuration>
                  <commandlineArgs>-XX:TieredStopAtLevel=1 "${berth.shared}/build/LinuxJars.java" target/deb/lib %classpath jna lz4-java snappy-java zstd-jni</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <!-- The settings of the test platform, which keep the logs of a failed test. -->
              <execution><id>tests</id><phase>process-test-resources</phase><goals><goal>testResources</goal></goals></execution>
              <execution>
                <id>control</id><phase>prepare-package</phase><goals><goal>copy-resources</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/deb/control</outputDirectory>
                  <resources>
                    <resource><directory>${berth.shared}/deb/scripts</directory></resource>
                    <resource><directory>${project.basedir}/src/deb/control</directory></resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId><artifactId>jdeb</artifactId>
            <configuration>
              <deb>${berth.deb}</deb>
              <controlDir>${project.build.directory}/deb/control</controlDir>
              <skip>${skipPackages}</skip>
              <skipPOMs>false</skipPOMs>
              <attach>false</attach>
              <dataSet>
                <data>
                  <type>archive</type><src>${berth.archive}</src>
                  <includes>*/lib/*.jar</includes>
                  <excludes>*/lib/jna-*,*/lib/lz4-java-*,*/lib/snappy-java-*,*/lib/zstd-jni-*</excludes>
                  <mapper><type>perm</type><strip>1</strip><prefix>/usr/share/berth</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <!-- The excluded jars, with native libraries only for Linux. The archive also serves other systems. -->
                  <type>directory</type><src>${project.build.directory}/deb/lib</src>
                  <mapper><type>perm</type><prefix>/usr/share/berth/lib</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>archive</type><src>${berth.archive}</src>
                  <includes>*/bin/*</includes>
                  <excludes>*/bin/*.bash</excludes>
                  <mapper><type>perm</type><strip>1</strip><prefix>/usr/share/berth</prefix><filemode>755</filemode></mapper>
                </data>
                <data>
                  <type>archive</type><src>${berth.archive}</src>
                  <includes>*/bin/*.bash,*/conf/*.*,*/monitoring/**/*.*</includes>
                  <mapper><type>perm</type><strip>1</strip><prefix>/usr/share/berth</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>archive</type><src>${berth.archive}</src>
                  <includes>*/systemd/*.*</includes>
                  <mapper><type>perm</type><strip>2</strip><prefix>/lib/systemd/system</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <!-- The layout of the repository, so that relative links work. -->
                  <type>archive</type><src>${berth.archive}</src>
                  <includes>**/*.md,*/docs/**/*.*,*/examples/**/*.*,*/examples/shell/bootstrap</includes>
                  <mapper><type>perm</type><strip>1</strip><prefix>/usr/share/doc/berth</prefix></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.basedir}/../../NOTICE</src>
                  <mapper><type>perm</type><prefix>/usr/share/doc/${berth.package}</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>file</type><src>${berth.shared}/deb/copyright</src>
                  <mapper><type>perm</type><prefix>/usr/share/doc/${berth.package}</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.build.directory}/deb/changelog.gz</src>
                  <mapper><type>perm</type><prefix>/usr/share/doc/${berth.package}</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.build.directory}/deb/berth.1.gz</src>
                  <mapper><type>perm</type><prefix>/usr/share/man/man1</prefix><filemode>644</filemode></mapper>
                </data>
                <data><type>file</type><src>${project.basedir}/src/deb/lintian-overrides</src><dst>/usr/share/lintian/overrides/${berth.package}</dst></data>
                <data><type>link</type><linkName>/usr/share/man/man1/berth-service.1.gz</linkName><linkTarget>berth.1.gz</linkTarget></data>
                <data><type>link</type><linkName>/usr/bin/berth</linkName><linkTarget>../share/berth/bin/berth</linkTarget></data>
                <data><type>link</type><linkName>/usr/bin/berth-service</linkName><linkTarget>../share/berth/bin/berth-service</linkTarget></data>
              </dataSet>
            </configuration>
            <executions>
              <execution><phase>package</phase><goals><goal>jdeb</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions><execution><phase>test-compile</phase><goals><goal>testCompile</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <!-- The tests need the package. -->
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><deb>${berth.deb}</deb><archive>${berth.archive}</archive></systemPropertyVariables>
            </configuration>
            <executions><execution><phase>integration-test</phase><goals><goal>test</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
