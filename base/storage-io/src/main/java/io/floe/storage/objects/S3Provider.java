package io.floe.storage.objects;

/// Opens S3 stores. `floe-s3` provides it as a service, so that other modules need no AWS SDK.
public interface S3Provider {
  /// Makes no request.
  ObjectStore open(S3Settings settings);
}
