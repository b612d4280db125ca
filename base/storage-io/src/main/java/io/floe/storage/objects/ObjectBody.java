package io.floe.storage.objects;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.function.Supplier;

/// The bytes of an object that is to be stored.
///
/// @param md5 in Base64. MD5 is the one checksum that every S3 server verifies
/// @param content gives the bytes from their start, once for each attempt
public record ObjectBody(long sizeBytes, String md5, Supplier<InputStream> content) {

  public static ObjectBody of(byte[] bytes) {
    MessageDigest md5 = newMd5();
    md5.update(bytes);
    return new ObjectBody(bytes.length, finish(md5), () -> new ByteArrayInputStream(bytes));
  }

  public static MessageDigest newMd5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM has no MD5", e);
    }
  }

  /// The value for [#md5()].
  public static String finish(MessageDigest md5) {
    return Base64.getEncoder().encodeToString(md5.digest());
  }
}
