package io.floe.s3;

import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.S3Provider;
import io.floe.storage.objects.S3Settings;

/// Opens an [S3ObjectStore].
public final class SdkProvider implements S3Provider {
  @Override
  public ObjectStore open(S3Settings settings) {
    return new S3ObjectStore(settings);
  }
}
