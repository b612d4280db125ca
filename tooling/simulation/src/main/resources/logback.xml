<!-- A simulation tells its own story. Iceberg and Parquet would log every file and injected fault. -->
<configuration>
  <root level="OFF"/>
</configuration>
