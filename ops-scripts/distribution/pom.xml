<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.berth</groupId>
    <artifactId>berth</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>distribution</artifactId>
  <packaging>pom</packaging>
  <description>Packs the archive and the Debian package, and tests them as an operator uses them</description>

  <properties>
    <!-- CI sets this after its first build, so that the archive and the package are built only once. -->
    <skipPackages>false</skipPackages>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>ops-scripts</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>drills</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- ops-scripts/target/berth-<version>.tar.gz with bin, conf, docs, examples, lib, and lib/proof that one may delete. -->
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <descriptors><descriptor>distribution.xml</descriptor></descriptors>
          <outputDirectory>${project.basedir}/../target</outputDirectory>
          <finalName>berth-${project.version}</finalName>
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
      <!-- target/berth_<version>_all.deb. A profile, so that ops-scripts/berth does not even fetch its plugins. -->
      <id>deb</id>
      <activation><property><name>!skipDeb</name></property></activation>
      <properties>
        <berth.dist>${project.basedir}/../src/main/dist</berth.dist>
        <berth.deb>${project.build.directory}/berth_${project.version}_all.deb</berth.deb>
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
                  <commandlineArgs>-XX:TieredStopAtLevel=1 src/build/Gzip.java ${project.version} target/deb src/deb/changelog src/deb/berth.1</commandlineArgs>
                </configuration>
              </execution>
              <execution>
                <id>linux-jars</id><phase>prepare-package</phase><goals><goal>exec</goal></goals>
                <configuration>
                  <commandlineArgs>-XX:TieredStopAtLevel=1 src/build/LinuxJars.java target/deb/lib %classpath lz4-java snappy-java zstd-jni</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId><artifactId>jdeb</artifactId>
            <configuration>
              <deb>${berth.deb}</deb>
              <skip>${skipPackages}</skip>
              <skipPOMs>false</skipPOMs>
              <attach>false</attach>
              <dataSet>
                <data>
                  <type>archive</type><src>${project.basedir}/../target/berth-${project.version}.tar.gz</src>
                  <includes>*/lib/*.jar</includes>
                  <excludes>*/lib/lz4-java-*,*/lib/snappy-java-*,*/lib/zstd-jni-*</excludes>
                  <mapper><type>perm</type><strip>1</strip><prefix>/usr/share/berth</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <!-- The excluded jars, with native libraries only for Linux. The archive also serves other systems. -->
                  <type>directory</type><src>${project.build.directory}/deb/lib</src>
                  <mapper><type>perm</type><prefix>/usr/share/berth/lib</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>directory</type><src>${berth.dist}</src>
                  <includes>bin/*</includes>
                  <excludes>bin/*.bash</excludes>
                  <mapper><type>perm</type><prefix>/usr/share/berth</prefix><filemode>755</filemode></mapper>
                </data>
                <data>
                  <type>directory</type><src>${berth.dist}</src>
                  <includes>bin/*.bash,conf/**,monitoring/**</includes>
                  <mapper><type>perm</type><prefix>/usr/share/berth</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>directory</type><src>${berth.dist}/systemd</src>
                  <mapper><type>perm</type><prefix>/lib/systemd/system</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <!-- The layout of the repository, so that relative links work. -->
                  <type>archive</type><src>${project.basedir}/../target/berth-${project.version}.tar.gz</src>
                  <includes>**/*.md,*/docs/**/*.*,*/examples/**/*.*,*/examples/shell/bootstrap</includes>
                  <mapper><type>perm</type><strip>1</strip><prefix>/usr/share/doc/berth</prefix></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.basedir}/../../NOTICE</src>
                  <mapper><type>perm</type><prefix>/usr/share/doc/berth</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.basedir}/src/deb/copyright</src>
                  <mapper><type>perm</type><prefix>/usr/share/doc/berth</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.build.directory}/deb/changelog.gz</src>
                  <mapper><type>perm</type><prefix>/usr/share/doc/berth</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.build.directory}/deb/berth.1.gz</src>
                  <mapper><type>perm</type><prefix>/usr/share/man/man1</prefix><filemode>644</filemode></mapper>
                </data>
                <data><type>file</type><src>${project.basedir}/src/deb/lintian-overrides</src><dst>/usr/share/lintian/overrides/berth</dst></data>
                <data><type>link</type><linkName>/usr/share/man/man1/berth-service.1.gz</linkName><linkTarget>berth.1.gz</linkTarget></data>
                <data><type>link</type><linkName>/usr/bin/berth</linkName><linkTarget>../share/berth/bin/berth</linkTarget></data>
                <data><type>link</type><linkName>/usr/bin/berth-service</linkName><linkTarget>../share/berth/bin/berth-service</linkTarget></data>
              </dataSet>
            </configuration>
            <executions><execution><phase>package</phase><goals><goal>jdeb</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions><execution><phase>test-compile</phase><goals><goal>testCompile</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <!-- The tests need the package. -->
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><deb>${berth.deb}</deb></systemPropertyVariables>
            </configuration>
            <executions><execution><phase>integration-test</phase><goals><goal>test</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
