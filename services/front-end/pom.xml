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
  <artifactId>front-end</artifactId>

  <properties>
    <forkCount>${berth.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.berth</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>code-store</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>control</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>http-routes</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>http-client</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId>
      <exclusions>
        <!-- The JDK's HTTP client sends the spans instead, which saves OkHttp and Kotlin. -->
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-okhttp</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-common</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-jdk</artifactId><scope>runtime</scope></dependency>
    <!-- TLS. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <!-- HTTP/2 for callers. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <!-- BoringSSL completes four times as many handshakes as the JDK's TLS, which other systems use. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- An event loop with this transport can watch the sockets of the media driver beside its own. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
    <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><version>${jna.version}</version></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark-ext-gfm-tables</artifactId></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark-ext-heading-anchor</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-aws</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>invoker</artifactId></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>catalog</artifactId></dependency>
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version>
      <!-- It depends only on annotations. -->
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.berth</groupId><artifactId>authority</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <directory>${project.basedir}/../../docs</directory>
        <targetPath>io/berth/front/page/manual</targetPath>
        <includes><include>**/*.md</include><include>**/*.svg</include><include>**/*.png</include></includes>
      </resource>
      <resource>
        <!-- The pages and examples outside docs to which the manual links. -->
        <directory>${project.basedir}/../..</directory>
        <targetPath>io/berth/front/page/manual/repository</targetPath>
        <includes>
          <include>README.md</include><include>CHANGELOG.md</include><include>CONTRIBUTING.md</include><include>client/README.md</include>
          <include>sbe-schemas/README.md</include><include>services/worker/README.md</include>
          <include>examples/**/*.md</include><include>examples/**/*.yaml</include><include>examples/**/*.py</include>
          <include>examples/**/*.mjs</include><include>examples/**/*.java</include><include>examples/shell/bootstrap</include>
        </includes>
        <excludes><exclude>**/target/**</exclude><exclude>**/node_modules/**</exclude><exclude>**/.*/**</exclude></excludes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- The platform's tests use the test server. They depend on this jar even in a build that skips tests. -->
            <goals><goal>test-jar</goal></goals>
            <configuration><skip>false</skip><includes><include>io/berth/**</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
