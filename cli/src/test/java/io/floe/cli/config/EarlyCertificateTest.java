package io.floe.cli.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.floe.actors.node.HostPort;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.security.setup.CertificateAuthority;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// A node whose clock is behind its certificate, as it may be at boot.
final class EarlyCertificateTest {
  @TempDir Path dir;

  @BeforeEach
  void writeCertificateOfTomorrow() throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
    X500Name name = new X500Name("CN=node");
    Instant start = Instant.now().plus(Duration.ofDays(1));
    var signed =
        new JcaX509v3CertificateBuilder(
                name,
                BigInteger.ONE,
                Date.from(start),
                Date.from(start.plus(Duration.ofDays(1))),
                name,
                keys.getPublic())
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
    new CertificateAuthority.Issued(
            new JcaX509CertificateConverter().getCertificate(signed), keys.getPrivate())
        .write(dir.resolve("pem"), dir.resolve("key"));
  }

  private NodeOptions options(String... more) {
    List<String> arguments = new ArrayList<>(List.of(more));
    arguments.add("--data-dir=" + dir.resolve("data"));
    arguments.add("--set=floe.security.tls.certificate-file=" + dir.resolve("pem"));
    arguments.add("--set=floe.security.tls.key-file=" + dir.resolve("key"));
    NodeOptions options = new NodeOptions();
    new CommandLine(options)
        .registerConverter(HostPort.class, HostPort::parse)
        .parseArgs(arguments.toArray(String[]::new));
    return options;
  }

  private CommandFailure start(String... more) {
    return catchThrowableOfType(
        CommandFailure.class, () -> options(more).load(new ArrayList<>(), _ -> {}));
  }

  @Test
  void aStartFailsWithACodeThatSystemdRetries() {
    assertThat(start())
        .hasMessageContaining("CN=node")
        .extracting(CommandFailure::exitCode)
        .isEqualTo(ExitCodes.FAILURE);
  }

  @Test
  void aCheckOrAnotherMistakeStillMeansAWrongConfiguration() {
    assertThat(catchThrowableOfType(CommandFailure.class, options()::load).exitCode())
        .isEqualTo(ExitCodes.USAGE);
    assertThat(start("--set=floe.store.io=tape").exitCode()).isEqualTo(ExitCodes.USAGE);
  }
}
