package io.floe.mirror.source;

import io.floe.mirror.core.AclPlan;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.ResourceType;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;

/// Translates Kafka's ACLs, whose codes Floe shares.
final class SourceAcls {
  private SourceAcls() {}

  static AclPlan.Entry entry(AclBinding binding) {
    ResourcePattern pattern = binding.pattern();
    AccessControlEntry rule = binding.entry();
    ResourceType type = ResourceType.of(pattern.resourceType().code());
    PatternType patternType = PatternType.of(pattern.patternType().code());
    AclOperation operation = AclOperation.of(rule.operation().code());
    Permission permission = Permission.of(rule.permissionType().code());
    Acl acl =
        type == null || patternType == null || operation == null || permission == null
            ? null
            : new Acl(
                type,
                patternType,
                pattern.name(),
                rule.principal(),
                rule.host(),
                operation,
                permission);
    String text =
        "%s %s %s on %s %s from host %s"
            .formatted(
                rule.permissionType(),
                rule.principal(),
                rule.operation(),
                pattern.resourceType(),
                pattern.name(),
                rule.host());
    return new AclPlan.Entry(acl, permission != Permission.ALLOW, text);
  }
}
