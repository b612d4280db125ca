package io.floe.model.security;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/// The IP addresses of ACLs and quotas. They are stored in the form of
/// `InetAddress.getHostAddress`, because they are compared with a client's address as text.
public final class IpAddresses {
  private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
  private static final String GROUP = "(0|[1-9a-f][0-9a-f]{0,3})";
  private static final Pattern CANONICAL =
      Pattern.compile(OCTET + "(\\." + OCTET + "){3}|" + GROUP + "(:" + GROUP + "){7}");
  private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}");

  private IpAddresses() {}

  /// Does not use the JDK's parser, because every node must answer alike.
  public static boolean isCanonical(String address) {
    return CANONICAL.matcher(address).matches();
  }

  /// The stored form of an IPv6 address such as `::1`; any other text is returned as it is. Looks
  /// up no name.
  public static String canonical(String text) {
    if (!IPV6.matcher(text).matches()) {
      return text;
    }
    try {
      return InetAddress.getByName("[" + text + "]").getHostAddress();
    } catch (UnknownHostException notAnAddress) {
      return text;
    }
  }
}
