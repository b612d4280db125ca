package io.floe.examples.accounts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.client.ClientLog;
import io.floe.client.Deserializer;
import io.floe.client.KeyAppend;
import io.floe.client.KeyedRecord;
import io.floe.client.Keys;
import io.floe.client.Serializer;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts an entity's personal data with a key of its own, so that destroying the key erases the
/// data in every event.
///
/// The keys are in a topic with `floe.keys=versioned` and `cleanup.policy=compact`. Its methods
/// block.
public final class EntityKeys {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int NONCE_BYTES = 12;

  private final Keys<String, byte[]> keys;

  public EntityKeys(ClientLog log, String topic) {
    keys = Keys.of(log, topic, Serializer.bytes(), Deserializer.bytes());
  }

  private Optional<KeyedRecord<String, byte[]>> latest(String entity) {
    return keys.latest(entity).toCompletableFuture().join();
  }

  private static byte[] random(int size) {
    byte[] bytes = new byte[size];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  private static Cipher cipher(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce, 0, NONCE_BYTES));
    return cipher;
  }

  /// Creates the entity's key if it never had one. Of several callers, the first wins.
  public byte[] encrypt(String entity, String text) throws GeneralSecurityException {
    if (latest(entity).isEmpty()) {
      keys.append(entity, 0, random(32)).toCompletableFuture().join();
    }
    byte[] key =
        latest(entity)
            .flatMap(record -> Optional.ofNullable(record.value()))
            .orElseThrow(() -> new IllegalStateException(entity + " is erased"));
    byte[] nonce = random(NONCE_BYTES);
    byte[] sealed = cipher(Cipher.ENCRYPT_MODE, key, nonce).doFinal(text.getBytes(UTF_8));
    return ByteBuffer.allocate(NONCE_BYTES + sealed.length).put(nonce).put(sealed).array();
  }

  /// Empty once the entity is erased.
  public Optional<String> decrypt(String entity, byte[] data) throws GeneralSecurityException {
    byte[] key = latest(entity).flatMap(record -> Optional.ofNullable(record.value())).orElse(null);
    return key == null
        ? Optional.empty()
        : Optional.of(
            new String(
                cipher(Cipher.DECRYPT_MODE, key, data)
                    .doFinal(data, NONCE_BYTES, data.length - NONCE_BYTES),
                UTF_8));
  }

  /// Replaces the key with a tombstone. The topic's next compaction removes it from the disks.
  public void erase(String entity) {
    long version = 0;
    while (keys.append(entity, version, null).toCompletableFuture().join()
        instanceof KeyAppend.Conflict conflict) {
      version = conflict.lastVersion();
    }
  }
}
