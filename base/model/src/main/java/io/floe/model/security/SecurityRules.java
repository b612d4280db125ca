package io.floe.model.security;

import static io.floe.model.metadata.MetadataLimits.SALT_BYTES_MAX;
import static io.floe.model.metadata.MetadataLimits.SECURITY_NAME_BYTES_MAX;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Which users, ACLs and quotas are valid. Each method returns the problem, or null if there is
/// none. A message quotes only short, printable text.
///
/// The metadata state machine applies these rules, so changing one, or the text of a message, needs
/// a new feature level.
public final class SecurityRules {
  private static final String USER_PREFIX = "User:";

  private SecurityRules() {}

  public static @Nullable String userNameProblem(String name) {
    String problem = nameProblem("the user name", name);
    if (problem != null) {
      return problem;
    }
    if (name.equals(Acl.WILDCARD)) {
      return "the user name cannot be '*', which means every user in an ACL";
    }
    if (name.equals("ANONYMOUS")) {
      return "the user name ANONYMOUS is reserved for clients that do not log in";
    }
    return hasControlCharacter(name) ? "the user name contains a control character" : null;
  }

  public static @Nullable String problem(ScramCredential credential) {
    String mechanism = credential.mechanism().saslName();
    if (credential.iterations() < ScramCredential.ITERATIONS_MIN
        || credential.iterations() > ScramCredential.ITERATIONS_MAX) {
      return mechanism
          + " needs "
          + ScramCredential.ITERATIONS_MIN
          + " to "
          + ScramCredential.ITERATIONS_MAX
          + " iterations, not "
          + credential.iterations();
    }
    int saltBytes = credential.salt().length;
    if (saltBytes < 1 || saltBytes > SALT_BYTES_MAX) {
      return mechanism + " needs a salt of 1 to " + SALT_BYTES_MAX + " bytes, not " + saltBytes;
    }
    int keyBytes = credential.mechanism().bits() / Byte.SIZE;
    return credential.storedKey().length == keyBytes && credential.serverKey().length == keyBytes
        ? null
        : mechanism + " needs a stored key and a server key of " + keyBytes + " bytes each";
  }

  public static @Nullable String problem(Acl acl) {
    String problem = nameProblem("the resource name", acl.name());
    if (problem != null) {
      return problem;
    }
    if (acl.resourceType() == ResourceType.CLUSTER && !acl.name().equals(Resource.CLUSTER.name())) {
      return "the cluster's resource name is "
          + Resource.CLUSTER.name()
          + ", not "
          + quoted(acl.name());
    }
    if (!acl.principal().startsWith(USER_PREFIX)) {
      return "a principal has the form User:NAME, not " + quoted(acl.principal());
    }
    problem = nameProblem("the principal's name", acl.principal().substring(USER_PREFIX.length()));
    if (problem != null) {
      return problem;
    }
    return acl.host().equals(Acl.WILDCARD) || IpAddresses.isCanonical(acl.host())
        ? null
        : "a host is an IP address or '*', not " + quoted(acl.host());
  }

  public static @Nullable String problem(QuotaEntity entity) {
    String ip = entity.ip();
    if (ip == null) {
      if (entity.user() == null && entity.clientId() == null) {
        return "a quota needs a user, a client id or an IP address";
      }
      String problem = entityNameProblem("the user name", entity.user());
      return problem != null ? problem : entityNameProblem("the client id", entity.clientId());
    }
    if (entity.user() != null || entity.clientId() != null) {
      return "an IP address cannot be combined with a user or a client id";
    }
    return ip.equals(QuotaEntity.DEFAULT) || IpAddresses.isCanonical(ip)
        ? null
        : quoted(ip) + " is not an IP address";
  }

  /// Whether the entity can have this quota.
  public static @Nullable String problem(QuotaEntity entity, QuotaKind kind, double value) {
    boolean isOfAddress = kind == QuotaKind.CONNECTIONS;
    return isOfAddress == (entity.ip() != null)
        ? problem(kind, value)
        : kind.key()
            + " applies only to "
            + (isOfAddress ? "IP addresses" : "users and client ids");
  }

  public static @Nullable String problem(QuotaKind kind, double value) {
    if (!(value > 0) || Double.isInfinite(value)) {
      return kind.key() + " must be a finite number above 0, not " + value;
    }
    if (kind == QuotaKind.PARTITION_MUTATIONS || kind == QuotaKind.REQUEST_TIME) {
      return null;
    }
    long max = kind == QuotaKind.CONNECTIONS ? Integer.MAX_VALUE : Long.MAX_VALUE;
    return value <= (double) max && value == Math.rint(value)
        ? null
        : kind.key() + " must be a whole number of at most " + max + ", not " + value;
  }

  /// False if no ACL can have this text as its name, principal or host.
  public static boolean isStorable(String text) {
    return isUnicode(text) && utf8Bytes(text) <= USER_PREFIX.length() + SECURITY_NAME_BYTES_MAX;
  }

  private static @Nullable String entityNameProblem(String what, @Nullable String name) {
    return name == null || name.equals(QuotaEntity.DEFAULT) ? null : nameProblem(what, name);
  }

  private static @Nullable String nameProblem(String what, String name) {
    if (name.isEmpty()) {
      return what + " is empty";
    }
    if (!isUnicode(name)) {
      return what + " is not valid Unicode";
    }
    int bytes = utf8Bytes(name);
    return bytes <= SECURITY_NAME_BYTES_MAX
        ? null
        : what + " has " + bytes + " bytes; the limit is " + SECURITY_NAME_BYTES_MAX;
  }

  /// Half of a surrogate pair would be stored as a question mark.
  private static boolean isUnicode(String text) {
    return StandardCharsets.UTF_8.newEncoder().canEncode(text);
  }

  private static int utf8Bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static boolean hasControlCharacter(String text) {
    return text.chars().anyMatch(Character::isISOControl);
  }

  /// A client's text for a message.
  public static String quoted(String text) {
    return text.length() > SECURITY_NAME_BYTES_MAX || hasControlCharacter(text) || !isUnicode(text)
        ? "a text of " + text.length() + " characters"
        : "'" + text + "'";
  }
}
