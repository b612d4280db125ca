<configuration>
  <!-- Child processes use this file too, and their standard output is what the tests read. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg %kvp%n</pattern></encoder>
  </appender>
  <logger name="org.apache" level="ERROR"/>
  <root level="WARN"><appender-ref ref="stderr"/></root>
</configuration>
