package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFormats.persistentMap;
import static io.floe.consensus.metadata.core.MetadataVersion.V10;
import static io.floe.consensus.metadata.core.MetadataVersion.V8;
import static io.floe.model.bytes.Formats.BYTES;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.codedOrNull;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;

import io.floe.consensus.metadata.core.MetadataCommand.AlterUser;
import io.floe.model.bytes.Format;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.ResourceType;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.model.security.UserRecord;
import java.util.Collection;
import java.util.List;
import org.pcollections.PSortedMap;

/// The formats of users, ACLs and quotas, which commands and snapshots share.
final class SecurityCodec {
  static final Format<ScramMechanism> MECHANISM = coded(ScramMechanism.class, ScramMechanism::code);
  static final Format<List<ScramCredential>> CREDENTIALS =
      list(I32, record(ScramCredential.class, MECHANISM, I32, BYTES, BYTES, BYTES));
  static final Format<UserRecord> USER = record(UserRecord.class, TEXT, I64, CREDENTIALS);
  static final Format<AlterUser.Expected> EXPECTED =
      coded(AlterUser.Expected.class, SecurityCodec::codeOf);

  static final Format<Acl> ACL =
      record(
          Acl.class,
          coded(ResourceType.class, ResourceType::code),
          coded(PatternType.class, PatternType::code),
          TEXT,
          TEXT,
          TEXT,
          coded(AclOperation.class, AclOperation::code),
          coded(Permission.class, Permission::code));

  static final Format<AclFilter> ACL_FILTER =
      record(
          AclFilter.class,
          codedOrNull(ResourceType.class, ResourceType::code),
          codedOrNull(PatternType.class, PatternType::code),
          nullable(TEXT),
          FLAG,
          nullable(TEXT),
          nullable(TEXT),
          codedOrNull(AclOperation.class, AclOperation::code),
          codedOrNull(Permission.class, Permission::code));

  static final Format<QuotaEntity> QUOTA_ENTITY =
      record(QuotaEntity.class, nullable(TEXT), nullable(TEXT), nullable(TEXT));
  static final Format<QuotaKind> QUOTA_KIND = coded(QuotaKind.class, QuotaKind::code);
  static final Format<PSortedMap<QuotaKind, Double>> QUOTAS =
      persistentMap(
          QUOTA_KIND, I64.as(Double.class, Double::longBitsToDouble, Double::doubleToLongBits));

  private SecurityCodec() {}

  /// The lowest version that has these kinds of quota.
  static MetadataVersion versionOf(Collection<QuotaKind> kinds) {
    return kinds.contains(QuotaKind.REQUEST_TIME) ? V10 : V8;
  }

  private static int codeOf(AlterUser.Expected expected) {
    return switch (expected) {
      case REMOVED_CREDENTIALS -> 1;
      case NEW_USER -> 2;
      case EXISTING_USER -> 3;
      case FIRST_USER -> 4;
    };
  }
}
