package io.floe.s3;

import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectKeys;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.objects.S3Settings;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/// An [ObjectStore] in an S3 bucket. It needs only PutObject, GetObject with a range, ListObjectsV2
/// and DeleteObject, and makes [S3Clients#ATTEMPTS] attempts of each request.
public final class S3ObjectStore implements ObjectStore {
  private static final int COPY_BYTES = 64 << 10;

  private final S3Settings settings;
  private final String bucket;
  private final String root;
  private final S3Client client;

  /// Makes no request.
  public S3ObjectStore(S3Settings settings) {
    this.settings = settings;
    bucket = settings.bucket();
    root = settings.prefix();
    client = S3Clients.create(settings);
  }

  @Override
  public void put(String key, ObjectBody body) throws ObjectStoreException {
    String name = root + ObjectKeys.requireKey(key);
    // The SDK does not close the stream of every attempt.
    List<InputStream> opened = new ArrayList<>();
    RequestBody content =
        RequestBody.fromContentProvider(
            () -> {
              opened.add(body.content().get());
              return opened.getLast();
            },
            body.sizeBytes(),
            "application/octet-stream");
    try {
      var _ =
          call(
              "write",
              name,
              () ->
                  client.putObject(
                      put -> put.bucket(bucket).key(name).contentMD5(body.md5()), content));
    } finally {
      opened.forEach(S3ObjectStore::closeQuietly);
    }
  }

  private static void closeQuietly(InputStream content) {
    try {
      content.close();
    } catch (IOException _) {
      // The outcome of the request is known already.
    }
  }

  @Override
  public void get(String key, long position, List<ByteBuffer> targets) throws ObjectStoreException {
    String name = root + ObjectKeys.requireKey(key);
    long sizeBytes = targets.stream().mapToLong(ByteBuffer::remaining).sum();
    if (sizeBytes == 0) {
      throw new IllegalArgumentException("an empty range of " + key);
    }
    String range = position + "-" + (position + sizeBytes - 1);
    Received received =
        call(
            "read",
            name,
            () ->
                client.getObject(
                    get -> get.bucket(bucket).key(name).range("bytes=" + range),
                    (response, body) -> receive(response, body, position, range, targets)));
    switch (received) {
      case WHOLE -> {}
      case SHORT ->
          throw new ObjectStoreException(
              ObjectStoreException.Kind.TOO_SHORT, url(name) + " ends within bytes " + range);
      case OTHER_RANGE ->
          throw new ObjectStoreException(
              ObjectStoreException.Kind.MISCONFIGURED,
              "cannot read " + url(name) + ": the server did not send bytes " + range);
    }
  }

  private enum Received {
    WHOLE,
    SHORT,
    OTHER_RANGE
  }

  private static Received receive(
      GetObjectResponse response,
      AbortableInputStream body,
      long position,
      String range,
      List<ByteBuffer> targets) {
    String sent = String.valueOf(response.contentRange());
    if (!sent.startsWith("bytes " + range + "/")) {
      body.abort();
      return sent.startsWith("bytes " + position + "-") ? Received.SHORT : Received.OTHER_RANGE;
    }
    byte[] part = new byte[COPY_BYTES];
    try {
      for (ByteBuffer target : targets) {
        ByteBuffer rest = target.duplicate();
        while (rest.hasRemaining()) {
          int sizeBytes = body.read(part, 0, Math.min(part.length, rest.remaining()));
          if (sizeBytes < 0) {
            throw new EOFException("the response ended early");
          }
          rest.put(part, 0, sizeBytes);
        }
      }
    } catch (IOException e) {
      throw RetryableException.create("the response was cut off", e);
    }
    return Received.WHOLE;
  }

  /// Leaves out keys that Floe cannot have written.
  @Override
  public void list(String prefix, Visitor visitor) throws ObjectStoreException {
    String name = root + ObjectKeys.requirePrefix(prefix);
    String token = null;
    while (true) {
      ListObjectsV2Response page = page(name, token);
      for (S3Object object : page.contents()) {
        String key = object.key().substring(root.length());
        if (ObjectKeys.isKey(key)) {
          visitor.object(key, object.size());
        }
      }
      if (Boolean.FALSE.equals(page.isTruncated())) {
        return;
      }
      // A sweep must never take a part of the pins for all of them.
      String next = page.nextContinuationToken();
      if (next == null || next.equals(token)) {
        throw new ObjectStoreException(
            ObjectStoreException.Kind.UNAVAILABLE,
            "cannot list " + url(name) + ": the server's listing is incomplete");
      }
      token = next;
    }
  }

  private ListObjectsV2Response page(String name, @Nullable String token)
      throws ObjectStoreException {
    return call(
        "list",
        name,
        () ->
            client.listObjectsV2(
                list -> list.bucket(bucket).prefix(name).continuationToken(token)));
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    String name = root + ObjectKeys.requireKey(key);
    try {
      var _ =
          call("delete", name, () -> client.deleteObject(each -> each.bucket(bucket).key(name)));
    } catch (ObjectStoreException e) {
      if (e.kind() != ObjectStoreException.Kind.NOT_FOUND) {
        throw e;
      }
    }
  }

  private <T> T call(String verb, String name, Supplier<T> request) throws ObjectStoreException {
    try {
      return request.get();
    } catch (SdkException | UncheckedIOException | FileCredentials.UnusableException e) {
      throw S3Failures.of(verb + " " + url(name), e, settings);
    }
  }

  private String url(String name) {
    return "s3://" + bucket + "/" + name;
  }

  @Override
  public void close() {
    client.close();
  }
}
