<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.berth</groupId>
  <artifactId>berth</artifactId>
  <version>0.6.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>berth</name>
  <description>A stateful load balancer for function fleets, replicated with Aeron Cluster</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>libraries/common</module>
    <module>proof/support</module>
    <module>sbe-schemas</module>
    <module>libraries/media-driver</module>
    <module>libraries/control</module>
    <module>client</module>
    <module>libraries/code-store</module>
    <module>libraries/authority</module>
    <module>cluster-node</module>
    <module>libraries/function-api</module>
    <module>services/invoker</module>
    <module>libraries/documents</module>
    <module>libraries/http-routes</module>
    <module>libraries/http-client</module>
    <module>services/catalog</module>
    <module>services/worker</module>
    <module>services/worker-library</module>
    <module>services/front-end</module>
    <module>services/registry</module>
    <module>services/relay</module>
    <module>proof/test-cluster</module>
    <module>ops-scripts</module>
    <module>proof/history</module>
    <module>proof/soak</module>
    <module>proof/simulation</module>
    <module>proof/benchmarks</module>
    <module>ops-scripts/distribution</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Reproducible build: every archive entry carries this time. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The transport, archive and Raft log; moves only together with agrona, sbe-tool and HdrHistogram. -->
    <aeron.version>1.51.0</aeron.version>
    <agrona.version>2.4.1</agrona.version>
    <sbe.version>1.38.1</sbe.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- The command line. -->
    <picocli.version>4.7.7</picocli.version>
    <!-- JSON of the commands that measure or report. -->
    <jackson.version>2.23.0</jackson.version>
    <!-- The code of functions: the JDK's zip classes know neither modes nor links. -->
    <compress.version>1.28.0</compress.version>
    <!-- Metrics: the model and text format of Prometheus's own client; its instruments would be on the path of calls. -->
    <prometheus.version>1.10.0</prometheus.version>
    <!-- HTTP of Runtime API and front end: trailers, back pressure, thousands of connections on one thread. -->
    <netty.version>4.2.21.Final</netty.version>
    <!-- Asks Linux who owns a new connection to a local cluster. Java 17 cannot open a netlink socket. -->
    <jna.version>5.19.1</jna.version>
    <!-- The web console shows the manual, which is written in Markdown. -->
    <commonmark.version>0.33.0</commonmark.version>
    <!-- The event store's state: sorted keys on disk, with checkpoints whose cost does not grow with the backlog. -->
    <rocksdb.version>11.8.1</rocksdb.version>
    <!-- Empty for the jar with the native libraries of all platforms. The profile "linux-x86-64" saves 60 MB. -->
    <rocksdb.classifier/>
    <!-- Filter patterns of CloudWatch Logs: regular expressions in linear time, whatever a tenant writes. -->
    <re2j.version>1.8</re2j.version>
    <!-- The JDK can read certificates, but has no public API that creates one. -->
    <bouncycastle.version>1.87</bouncycastle.version>
    <!-- Public certificates: the ACME client for Java, which needs only jose4j and Bouncy Castle. -->
    <acme4j.version>4.0.0</acme4j.version>
    <!-- Caches that evict by size and age, instead of emptying themselves when full. -->
    <caffeine.version>3.3.1</caffeine.version>
    <!-- JWT authorizers: parses tokens and keys, and checks signatures. It has no dependencies. -->
    <nimbus.version>10.10</nimbus.version>
    <!-- Schedules: parses the fields of cron expressions, with L, W and #. -->
    <cron.version>9.2.1</cron.version>
    <!-- Event source mappings: Kafka's own client. -->
    <kafka.version>4.4.0</kafka.version>
    <!-- Tracing: OpenTelemetry's own SDK makes the spans, and encodes and sends them with OTLP. -->
    <opentelemetry.version>1.68.0</opentelemetry.version>
    <!-- Benchmarks: warm-up, forks and allocation as the JDK's own people measure them. -->
    <jmh.version>1.37</jmh.version>
    <!-- Plots of the day simulator: draws PNG and SVG without a screen, without a service or another language. -->
    <xchart.version>3.8.8</xchart.version>
    <!-- Tests: runner, properties, architecture rules. -->
    <junit.version>6.1.3</junit.version>
    <jqwik.version>1.9.3</jqwik.version>
    <!-- Tests: unpacks the classes of released versions, which gzip would not fit into the limit for tracked files. -->
    <xz.version>1.10</xz.version>
    <!-- Event source mappings, backups in S3, and tests of the front end: AWS's own clients and signer. -->
    <aws.sdk.version>2.59.7</aws.sdk.version>
    <!-- Tests that take long or need a quiet machine: only in profile long-tests. -->
    <excludedGroups>long</excludedGroups>
    <berth.long>long &amp; !release</berth.long>
    <!-- Test JVMs of the modules whose fast tests tolerate a busy host; such a module sets forkCount to this. -->
    <berth.forks>2</berth.forks>
    <!-- The profile "coverage" sets this to its agent. -->
    <berth.agent/>
    <!-- The profile "linux-x86-64" sets this, because other systems refuse the option. -->
    <berth.huge.pages/>
    <berth.opens>--add-opens java.base/jdk.internal.misc=ALL-UNNAMED</berth.opens>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.berth</groupId><artifactId>sbe-schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>images</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>functions</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>builds</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>deployments</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>catalog</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>invoker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>authority</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>registry</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>relay</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>worker-library</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>test-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>support</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>history</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>media-driver</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>control</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>isolation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>cluster-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>code-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>function-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>worker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>runtimes</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>front-end</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>lambda-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>lambda-requests</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>lambda-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>event-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>documents</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>http-routes</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>http-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>templates</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>event-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>simulation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>ops-scripts</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>lambda-commands</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>benchmarks</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>soak</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.berth</groupId><artifactId>drills</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId><version>${agrona.version}</version></dependency>
      <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId><version>${aeron.version}</version></dependency>
      <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId><version>${aeron.version}</version></dependency>
      <dependency><groupId>uk.co.real-logic</groupId><artifactId>sbe-tool</artifactId><version>${sbe.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${compress.version}</version></dependency>
      <!-- As commons-compress wants them; libraries of tests and benchmarks name older ones. -->
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.20.0</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>1.19.0</version></dependency>
      <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId><version>${commonmark.version}</version></dependency>
      <dependency><groupId>org.commonmark</groupId><artifactId>commonmark-ext-gfm-tables</artifactId><version>${commonmark.version}</version></dependency>
      <dependency><groupId>org.commonmark</groupId><artifactId>commonmark-ext-heading-anchor</artifactId><version>${commonmark.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId><version>${xchart.version}</version>
        <exclusions>
          <!-- PDF and animated GIF are not written; VectorGraphics2D, for SVG, stays. -->
          <exclusion><groupId>de.rototor.pdfbox</groupId><artifactId>graphics2d</artifactId></exclusion>
          <exclusion><groupId>com.madgag</groupId><artifactId>animated-gif-lib</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>${opentelemetry.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${aws.sdk.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <!-- Libraries ask for older versions of the API than slf4j-nop needs. -->
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>2.0.20</version></dependency>
      <!-- These uncompress the records of Kafka, whose client asks for older versions. -->
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.14.1</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.12</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.6.0-1</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><version>${xz.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId><version>3.14.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <!-- Texts are put together by plain code: what the JVM makes for it at run time costs a command a tenth of its start. -->
            <compilerArgs><arg>-Xlint:all,-processing,-serial,-try</arg><arg>-parameters</arg><arg>-XDstringConcat=inline</arg></compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId><version>3.5.3</version>
          <configuration>
            <!-- Most code runs too shortly in a test to be worth the second compiler, which took a third of the time. -->
            <argLine>@{berth.agent} ${berth.opens} ${berth.huge.pages} -Xmx1g -XX:MetaspaceSize=128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- Most processes of a test end before a warm-up would pay. The installed ones keep theirs. -->
            <environmentVariables>
              <BERTH_WARM_UP_CALLS>0</BERTH_WARM_UP_CALLS>
              <!-- Builds in tests use local wheels, and leave the user's cache alone. -->
              <PIP_NO_INDEX>1</PIP_NO_INDEX>
              <BERTH_BUILD_CACHE>${project.build.directory}/build-cache</BERTH_BUILD_CACHE>
            </environmentVariables>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId><version>3.4.2</version>
          <configuration>
            <archive>
              <!-- A jar on the class path finds the libraries beside it. None has a main class, because it would miss the platform. -->
              <manifest><addClasspath>true</addClasspath></manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.7.1</version></plugin>
        <!-- Makes the Debian package without Debian's tools, so on any machine. -->
        <plugin><groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>1.15</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.21.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId><version>3.6.1</version></plugin>
      </plugins>
    </pluginManagement>
    <resources>
      <resource><directory>${project.basedir}/src/main/resources</directory></resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <targetPath>META-INF</targetPath>
        <includes><include>LICENSE</include><include>NOTICE</include></includes>
      </resource>
    </resources>
    <testResources>
      <testResource><directory>${project.basedir}/src/test/resources</directory></testResource>
      <!-- Settings of the test platform, the same in every module. -->
      <testResource><directory>${maven.multiModuleProjectDirectory}/config/test-resources</directory></testResource>
    </testResources>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <id>tools-and-dependencies</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[17,)</version><message>Berth needs a JDK 17 or newer: set JAVA_HOME</message></requireJavaVersion>
                <requireMavenVersion><version>[3.9,)</version><message>Berth needs Maven 3.9 or newer: use ./mvnw</message></requireMavenVersion>
                <dependencyConvergence/>
                <banDuplicatePomDependencyVersions/>
                <requirePluginVersions>
                  <message>every plugin of the build has its version in the root pom.xml</message>
                </requirePluginVersions>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- An IDE shows the comments of what "install" has put into the local repository; "package" needs none. -->
        <artifactId>maven-source-plugin</artifactId>
        <version>3.3.1</version>
        <executions>
          <execution><id>sources</id><phase>verify</phase><goals><goal>jar-no-fork</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>3.6.0</version>
        <configuration>
          <configLocation>${maven.multiModuleProjectDirectory}/config/checkstyle.xml</configLocation>
          <sourceDirectories><sourceDirectory>${project.basedir}/src/main/java</sourceDirectory></sourceDirectories>
          <testSourceDirectories><testSourceDirectory>${project.basedir}/src/test/java</testSourceDirectory></testSourceDirectories>
          <includeTestSourceDirectory>true</includeTestSourceDirectory>
          <includeResources>false</includeResources>
          <includeTestResources>false</includeTestResources>
          <consoleOutput>true</consoleOutput>
        </configuration>
        <dependencies>
          <!-- Newest line of checkstyle that runs on JDK 17 as on the newest. -->
          <dependency><groupId>com.puppycrawl.tools</groupId><artifactId>checkstyle</artifactId><version>10.26.1</version></dependency>
        </dependencies>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>2.46.1</version>
        <configuration>
          <java>
            <includes><include>src/*/java/**/*.java</include></includes>
            <googleJavaFormat><version>1.28.0</version><style>AOSP</style></googleJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The Lambda platform, and the proofs that need it. -P!lambda builds the balancer alone. -->
      <id>lambda</id>
      <activation><file><exists>${basedir}/lambda</exists></file></activation>
      <modules>
        <module>lambda/isolation</module>
        <module>lambda/event-client</module>
        <module>lambda/requests</module>
        <module>lambda/images</module>
        <module>lambda/functions</module>
        <module>lambda/templates</module>
        <module>lambda/builds</module>
        <module>lambda/deployments</module>
        <module>lambda/runtimes</module>
        <module>lambda/api</module>
        <module>lambda/node</module>
        <module>lambda/event-store</module>
        <module>lambda/commands</module>
        <module>proof/drills</module>
        <module>proof/fuzz-tests</module>
        <module>proof/brokers</module>
        <module>proof/system-tests</module>
        <module>lambda/distribution</module>
      </modules>
    </profile>
    <profile>
      <id>linux-x86-64</id>
      <activation>
        <os><name>linux</name><arch>amd64</arch></os>
        <file><missing>/lib/ld-musl-x86_64.so.1</missing></file>
      </activation>
      <properties>
        <rocksdb.classifier>linux64</rocksdb.classifier>
        <!-- Huge pages save the test JVMs page faults. The second option silences the warning on a host that has none. -->
        <berth.huge.pages>-XX:+UseTransparentHugePages -Xlog:pagesize=off</berth.huge.pages>
      </properties>
    </profile>
    <profile>
      <!-- Runs only the tests tagged "long". -->
      <id>long-tests</id>
      <properties>
        <groups>${berth.long}</groups>
        <excludedGroups/>
        <berth.forks>1</berth.forks>
        <maven.source.skip>true</maven.source.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration><excludedGroups>concurrent</excludedGroups></configuration>
              </execution>
              <execution>
                <!-- These classes assert nothing about time, so two run at once. FreePorts gives each JVM its own block of ports. -->
                <id>concurrent</id>
                <goals><goal>test</goal></goals>
                <configuration>
                  <groups>${berth.long} &amp; concurrent</groups>
                  <forkCount>2</forkCount>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>one-module-at-a-time</id>
                <inherited>false</inherited>
                <goals><goal>enforce</goal></goals>
                <configuration>
                  <rules>
                    <requireProperty>
                      <property>session.request.degreeOfConcurrency</property>
                      <regex>1</regex>
                      <regexMessage>Some long tests measure the CPUs and need the machine to themselves: add -T1</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- With long-tests, runs the slice "release" instead: the tests with that tag, which are too slow for every commit. -->
      <id>release-tests</id>
      <properties><berth.long>long &amp; release</berth.long></properties>
    </profile>
    <profile>
      <!-- ops-scripts/release uses this for the Maven repository. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
            <configuration><doclint>none</doclint><quiet>true</quiet><notimestamp>true</notimestamp><detectOfflineLinks>false</detectOfflineLinks></configuration>
            <executions><execution><id>javadoc</id><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Writes a coverage report to target/site/jacoco in each module. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <!-- The standard coverage tool of the JVM. -->
            <groupId>org.jacoco</groupId><artifactId>jacoco-maven-plugin</artifactId><version>0.8.14</version>
            <configuration><propertyName>berth.agent</propertyName><includes><include>io.berth.*</include></includes></configuration>
            <executions><execution><goals><goal>prepare-agent</goal><goal>report</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What Berth is measured against: never shipped, and fetched only by who wants to measure it. -->
      <id>benchmarks</id>
      <modules><module>proof/benchmarks-peers</module></modules>
    </profile>
  </profiles>
</project>
