<configuration>
  <!-- Clients choose group ids and client ids: control characters in them must not reach the log. -->
  <conversionRule conversionWord="escaped" class="io.floe.cli.output.LogEscaping$Line"/>
  <conversionRule conversionWord="escapedException" class="io.floe.cli.output.LogEscaping$StackTrace"/>
  <!-- Everything goes to standard error: standard output belongs to READY and to the tools' data. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX"} %-5level %logger{0}: %escaped(%msg%replace( %kvp{NONE}){'^ $', ''}){}%n%escapedException{full}</pattern>
    </encoder>
  </appender>
  <logger name="io.floe" level="${floe.tool-log-level:-${floe.log.level:-INFO}}"/>
  <!-- Says again for each try that another node does not listen, which the cluster says once. -->
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <!-- Warn of each failed try to reach a mirror's source, which the mirror reports once. -->
  <logger name="org.apache.kafka.clients" level="${floe.tool-log-level:-OFF}"/>
  <logger name="org.apache.kafka.common.network" level="${floe.tool-log-level:-OFF}"/>
  <!-- Warn of a client's malformed request, which gets an error response. -->
  <logger name="org.eclipse.jetty.http" level="ERROR"/>
  <logger name="org.eclipse.jetty.util.HostPort" level="ERROR"/>
  <root level="${floe.tool-log-level:-${floe.log.libraries:-WARN}}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
