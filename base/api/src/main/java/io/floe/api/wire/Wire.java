package io.floe.api.wire;

/// What both ends of the native protocol know.
///
/// ```
///  0       4      5              9
///  +-------+------+--------------+------------------
///  | bytes | type | correlation  | body
///  +-------+------+--------------+------------------
///  bytes:       of all that follows this field, 5 or more
///  type:        requests 0x01..0x7f, replies 0x81..0xff
///  correlation: chosen by the client; the reply carries the request's
/// ```
///
/// All numbers are big-endian. A text is its length in bytes (2) and UTF-8. Replies come in any
/// order; appends to a partition take effect in the order of their requests.
public final class Wire {
  /// First field of a hello: `FLOE`.
  public static final int MAGIC = 0x464C_4F45;

  /// Versions that this build speaks.
  public static final int VERSION_MIN = 2;

  public static final int VERSION_MAX = 8;

  /// The first version in which the reply to an append can carry the log append time.
  public static final int LOG_APPEND_TIME_SINCE = 3;

  /// The first version with logins, [Request.CheckTopic] and [Reply.Denied].
  public static final int SECURITY_SINCE = 4;

  /// The first version with transactions, and with an isolation level in reads.
  public static final int TRANSACTIONS_SINCE = 5;

  /// The first version with share groups.
  public static final int SHARE_GROUPS_SINCE = 6;

  /// The first version in which a member of a share group can return records.
  public static final int SHARE_RETURN_SINCE = 7;

  /// The first version with reads by key and [Reply.Conflict].
  public static final int KEYS_SINCE = 8;

  /// The most records of one share fetch, and the most ranges of one acknowledgement.
  public static final int SHARE_RECORDS_MAX = 10_000;

  /// What a member of the cluster sends before its TLS handshake, so that the node uses the
  /// cluster's certificates instead of the listener's: `NODE`. No hello has this length.
  public static final int MEMBER_PREAMBLE = 0x4E4F_4445;

  /// The SASL mechanism of a client that relies on its TLS certificate.
  public static final String EXTERNAL = "EXTERNAL";

  /// Of the length field.
  public static final int LENGTH_BYTES = 4;

  /// Of type and correlation: the smallest value of the length field.
  public static final int HEAD_BYTES = 5;

  /// Until the server has told its own limit; larger than every batch that a topic may allow.
  public static final int FRAME_BYTES_MAX_DEFAULT = 32 << 20;

  private Wire() {}
}
