package io.floe.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.floe.storage.objects.S3Settings;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S3SettingsTest {
  private static final Path FILE = Path.of("credentials");

  @ParameterizedTest
  @CsvSource({"s3://a.b, ''", "s3://a.b/, ''", "s3://a.b/x/y, x/y/", "s3://a.b/x/, x/"})
  void splitsTheUrl(String url, String prefix) {
    S3Settings settings = new S3Settings(url, null, "eu-west-1", false, FILE);

    assertThat(settings.bucket()).isEqualTo("a.b");
    assertThat(settings.prefix()).isEqualTo(prefix);
  }

  @ParameterizedTest
  @CsvSource({
    "s3://id:hidden@floe, http://localhost, r, the URL must be",
    "s3://Floe, http://localhost, r, the URL must be",
    "s3://floe/../hidden, http://localhost, r, the prefix",
    "s3://floe, localhost:9000, r, the endpoint",
    "s3://floe, http://id:hidden@localhost, r, the endpoint",
    "s3://floe, http://localhost, '', the region"
  })
  void namesTheWrongPartWithoutQuotingIt(String url, URI endpoint, String region, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new S3Settings(url, endpoint, region, true, FILE))
        .withMessageContaining(message)
        .withMessageNotContaining("hidden");
  }
}
