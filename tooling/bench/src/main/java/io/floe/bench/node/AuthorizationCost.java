package io.floe.bench.node;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.bench.BenchException;
import io.floe.gateway.kafka.access.Rights;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.security.access.NodeAccess;
import io.floe.security.audit.NodeAudit;
import io.floe.security.settings.SecuritySettings.Mode;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ProduceRequest;

/// Times the checks of one produce request: its rule in the listener, and for each partition the
/// listener's check and the two of the guarded log.
final class AuthorizationCost {
  private static final int REQUESTS = 200_000;

  private AuthorizationCost() {}

  static double nanosPerRequest(List<Acl> acls, String principal, String topic, int partitions) {
    NavigableSet<Acl> sorted = new TreeSet<>(acls);
    Access access = new NodeAccess(Mode.ENFORCE, Set.of(), () -> sorted, new NodeAudit(_ -> {}));
    Caller caller = new Caller(principal, "127.0.0.1", "kafka", "producer-1");
    ProduceRequest request =
        new ProduceRequest(new ProduceRequestData(), ApiKeys.PRODUCE.latestVersion());
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long beganNanos = threads.getCurrentThreadCpuTime();
    for (int i = 0; i < REQUESTS; i++) {
      Rights rights = Rights.of(access, caller, request);
      boolean isAllowed = rights.denial() == null;
      for (int partition = 0; partition < partitions; partition++) {
        Resource resource = Resource.topic(topic);
        isAllowed &=
            rights.mayUseTopic(topic)
                && access.grants(caller, AclOperation.DESCRIBE, resource)
                && access.authorize(caller, AclOperation.WRITE, resource);
      }
      if (!isAllowed) {
        throw new BenchException(principal + " may not write to " + topic);
      }
    }
    return (double) (threads.getCurrentThreadCpuTime() - beganNanos) / REQUESTS;
  }
}
