package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.core.MetadataCommand.AlterQuotas;
import io.floe.consensus.metadata.core.MetadataCommand.AlterUser;
import io.floe.consensus.metadata.core.MetadataCommand.CreateAcls;
import io.floe.consensus.metadata.core.MetadataCommand.DeleteAcls;
import io.floe.consensus.metadata.core.MetadataCommand.SecurityCommand;
import io.floe.consensus.metadata.core.MetadataEvent.AclsCreated;
import io.floe.consensus.metadata.core.MetadataEvent.AclsDeleted;
import io.floe.consensus.metadata.core.MetadataEvent.QuotasSet;
import io.floe.consensus.metadata.core.MetadataEvent.SecurityEvent;
import io.floe.consensus.metadata.core.MetadataEvent.UserDeleted;
import io.floe.consensus.metadata.core.MetadataEvent.UserSet;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The stored forms of users, ACLs and quotas, for [CommandCodec], [MetadataCodec] and
/// [MetadataSnapshot]. All belong to version 8.
///
/// ```
///   type  command      fields
///   26    AlterUser    text name, u8 expected, list of credential, list of u8 mechanism removed
///   27    CreateAcls   list of acl
///   28    DeleteAcls   u8 resource type, u8 pattern type, text? name, u8 isCovering,
///                      text? principal, text? host, u8 operation, u8 permission; 0 matches any
///   29    AlterQuotas  entity, quotas, list of u8 kind removed
///
///   type  event        fields
///   26    UserSet      user
///   27    AclsCreated  list of acl
///   28    AclsDeleted  list of acl
///   29    QuotasSet    entity, quotas
///   30    UserDeleted  text name
///
///   list        i32 n, n × element
///   text?       u8 isSet, text if so
///   bytes       i32 length, bytes
///   expected    1 the removed credentials, 2 a new user, 3 an existing user, 4 the first user
///   credential  u8 mechanism, i32 iterations, bytes salt, bytes stored key, bytes server key
///   user        text name, i64 created version, list of credential
///   acl         u8 resource type, u8 pattern type, text name, text principal, text host,
///               u8 operation, u8 permission
///   entity      text? user, text? client id, text? IP address; an empty text is the default
///   quotas      list of {u8 kind, i64 bits of an IEEE 754 double}
/// ```
///
/// The other codes are those of the enums in `io.floe.model.security`. The quota
/// `request_percentage` needs version 10.
final class SecurityCodec {
  private SecurityCodec() {}

  /// The format version of a command, event or snapshot that names these kinds of quota.
  static int versionOf(Collection<QuotaKind> kinds) {
    return kinds.contains(QuotaKind.REQUEST_TIME)
        ? MetadataCodec.VERSION_10
        : MetadataCodec.VERSION_8;
  }

  /// Writes the type and the fields.
  static void writeCommand(ByteWriter out, SecurityCommand command) {
    switch (command) {
      case AlterUser c -> {
        out.u8(26).text(c.name()).u8(code(c.expected()));
        writeCredentials(out, c.set());
        writeList(out, c.removed(), mechanism -> out.u8(mechanism.code()));
      }
      case CreateAcls c -> writeAcls(out.u8(27), c.acls());
      case DeleteAcls c -> writeFilter(out.u8(28), c.filter());
      case AlterQuotas c -> {
        writeEntity(out.u8(29), c.entity());
        writeQuotas(out, c.set());
        writeList(out, c.removed(), kind -> out.u8(kind.code()));
      }
    }
  }

  static AlterUser readAlterUser(ByteReader in) {
    return new AlterUser(
        in.text(),
        readExpected(in),
        readList(in, SecurityCodec::readCredential),
        Set.copyOf(readList(in, SecurityCodec::readMechanism)));
  }

  static AlterQuotas readAlterQuotas(ByteReader in) {
    return new AlterQuotas(
        readEntity(in), readQuotas(in), Set.copyOf(readList(in, SecurityCodec::readKind)));
  }

  /// Writes the type and the fields.
  static void writeEvent(ByteWriter out, SecurityEvent event) {
    switch (event) {
      case UserSet e -> writeUser(out.u8(26), e.user());
      case AclsCreated e -> writeAcls(out.u8(27), e.acls());
      case AclsDeleted e -> writeAcls(out.u8(28), e.acls());
      case QuotasSet e -> {
        writeEntity(out.u8(29), e.entity());
        writeQuotas(out, e.quotas());
      }
      case UserDeleted e -> out.u8(30).text(e.name());
    }
  }

  private static int code(AlterUser.Expected expected) {
    return switch (expected) {
      case REMOVED_CREDENTIALS -> 1;
      case NEW_USER -> 2;
      case EXISTING_USER -> 3;
      case FIRST_USER -> 4;
    };
  }

  private static AlterUser.Expected readExpected(ByteReader in) {
    int code = in.u8();
    for (AlterUser.Expected expected : AlterUser.Expected.values()) {
      if (code(expected) == code) {
        return expected;
      }
    }
    throw new MalformedBytes("unknown precondition " + code);
  }

  static void writeUser(ByteWriter out, UserRecord user) {
    writeCredentials(out.text(user.name()).i64(user.createdVersion()), user.credentials());
  }

  static UserRecord readUser(ByteReader in) {
    return new UserRecord(in.text(), in.i64(), readList(in, SecurityCodec::readCredential));
  }

  private static void writeCredentials(ByteWriter out, List<ScramCredential> credentials) {
    writeList(
        out,
        credentials,
        each -> {
          out.u8(each.mechanism().code()).i32(each.iterations());
          out.bytes(each.salt()).bytes(each.storedKey()).bytes(each.serverKey());
        });
  }

  private static ScramCredential readCredential(ByteReader in) {
    return new ScramCredential(readMechanism(in), in.i32(), in.bytes(), in.bytes(), in.bytes());
  }

  private static ScramMechanism readMechanism(ByteReader in) {
    return known("SCRAM mechanism", in.u8(), ScramMechanism::of);
  }

  private static void writeAcls(ByteWriter out, List<Acl> acls) {
    writeList(out, acls, acl -> writeAcl(out, acl));
  }

  static List<Acl> readAcls(ByteReader in) {
    return readList(in, SecurityCodec::readAcl);
  }

  static void writeAcl(ByteWriter out, Acl acl) {
    out.u8(acl.resourceType().code()).u8(acl.patternType().code());
    out.text(acl.name()).text(acl.principal()).text(acl.host());
    out.u8(acl.operation().code()).u8(acl.permission().code());
  }

  static Acl readAcl(ByteReader in) {
    return new Acl(
        known("resource type", in.u8(), ResourceType::of),
        known("pattern type", in.u8(), PatternType::of),
        in.text(),
        in.text(),
        in.text(),
        known("operation", in.u8(), AclOperation::of),
        known("permission", in.u8(), Permission::of));
  }

  private static void writeFilter(ByteWriter out, AclFilter filter) {
    out.u8(filter.resourceType() == null ? 0 : filter.resourceType().code());
    out.u8(filter.patternType() == null ? 0 : filter.patternType().code());
    writeOptional(out, filter.name());
    out.flag(filter.isCovering());
    writeOptional(out, filter.principal());
    writeOptional(out, filter.host());
    out.u8(filter.operation() == null ? 0 : filter.operation().code());
    out.u8(filter.permission() == null ? 0 : filter.permission().code());
  }

  static AclFilter readFilter(ByteReader in) {
    return new AclFilter(
        knownOrAny("resource type", in.u8(), ResourceType::of),
        knownOrAny("pattern type", in.u8(), PatternType::of),
        readOptional(in),
        in.flag(),
        readOptional(in),
        readOptional(in),
        knownOrAny("operation", in.u8(), AclOperation::of),
        knownOrAny("permission", in.u8(), Permission::of));
  }

  static void writeEntity(ByteWriter out, QuotaEntity entity) {
    writeOptional(out, entity.user());
    writeOptional(out, entity.clientId());
    writeOptional(out, entity.ip());
  }

  static QuotaEntity readEntity(ByteReader in) {
    return new QuotaEntity(readOptional(in), readOptional(in), readOptional(in));
  }

  static void writeQuotas(ByteWriter out, SortedMap<QuotaKind, Double> quotas) {
    writeList(
        out,
        quotas.entrySet(),
        quota -> out.u8(quota.getKey().code()).i64(Double.doubleToLongBits(quota.getValue())));
  }

  static PSortedMap<QuotaKind, Double> readQuotas(ByteReader in) {
    PSortedMap<QuotaKind, Double> quotas = TreePMap.empty();
    for (int left = in.count(1 + 8); left > 0; left--) {
      quotas = quotas.plus(readKind(in), Double.longBitsToDouble(in.i64()));
    }
    return quotas;
  }

  private static QuotaKind readKind(ByteReader in) {
    return known("kind of quota", in.u8(), QuotaKind::of);
  }

  private static void writeOptional(ByteWriter out, @Nullable String text) {
    out.flag(text != null);
    if (text != null) {
      out.text(text);
    }
  }

  private static @Nullable String readOptional(ByteReader in) {
    return in.flag() ? in.text() : null;
  }

  private static <T> void writeList(ByteWriter out, Collection<T> elements, Consumer<T> write) {
    out.i32(elements.size());
    elements.forEach(write);
  }

  private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> read) {
    List<T> elements = new ArrayList<>();
    for (int left = in.count(1); left > 0; left--) {
      elements.add(read.apply(in));
    }
    return elements;
  }

  private static <T> T known(String what, int code, IntFunction<@Nullable T> lookUp) {
    T value = lookUp.apply(code);
    if (value == null) {
      throw new MalformedBytes("unknown " + what + " " + code);
    }
    return value;
  }

  private static <T> @Nullable T knownOrAny(
      String what, int code, IntFunction<@Nullable T> lookUp) {
    return code == 0 ? null : known(what, code, lookUp);
  }
}
