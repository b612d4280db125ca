package io.floe.multijvm.cluster;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigRenderOptions;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.Profile;
import io.floe.api.Caller;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.client.ClientSecurity;
import io.floe.client.ClientTls;
import io.floe.client.Credentials;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.security.setup.ClientProfiles;
import io.floe.security.setup.ClusterSecrets;
import io.floe.security.setup.PrivateFiles;
import java.io.IOException;
import java.io.StringReader;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient.ScramSaslClientFactory;

/// The secrets of a secured test cluster. Nodes use mutual TLS and aes-gcm. Workloads log in with
/// SCRAM over TLS as a user that has only ACLs, and operators as the superuser.
///
/// Thread-safety: any thread.
public final class ClusterSecurity {
  private static final String USER = "workload";
  private static final String MECHANISM = ScramMechanism.SCRAM_SHA_512.mechanismName();

  private final ClusterSecrets secrets = ClusterSecrets.create();
  private final String password = UUID.randomUUID().toString();
  private final Map<String, List<String>> argumentsByNode = new HashMap<>();
  private final Map<String, Object> kafkaSettings = new HashMap<>();
  private final Path directory;
  private final Path caFile;
  private final SSLContext tls;
  private final Profile admin;

  ClusterSecurity(Path directory) throws IOException {
    this.directory = directory;
    caFile = directory.resolve(ClusterSecrets.CA_FILE);
    PrivateFiles.write(caFile, secrets.clientAuthority().pem());
    tls = TlsMaterial.load(new TlsFiles(null, null, caFile)).context();
    Path profile = directory.resolve("admin.properties");
    PrivateFiles.write(profile, profile(ClusterSecrets.ADMIN, secrets.password()));
    admin = Profile.load(profile);
    Properties client = new Properties();
    client.load(new StringReader(profile(USER, password)));
    client.forEach((key, value) -> kafkaSettings.put(key.toString(), value));
  }

  private String profile(String user, String secret) {
    Map<String, String> trust = ClientProfiles.trust(secrets.clientAuthority().pem());
    return ClientProfiles.java("", "SASL_SSL", trust, user, secret);
  }

  /// The arguments that secure a node. Its files are written once for each address that it has.
  synchronized List<String> nodeArguments(int id, String address) {
    return argumentsByNode.computeIfAbsent(
        "node-" + id + "-" + address,
        name ->
            secrets
                .writeNode(directory.resolve(name), List.of(address, HostsFile.name(id)))
                .entrySet()
                .stream()
                .map(
                    setting ->
                        "--set=%s=%s"
                            .formatted(
                                setting.getKey(),
                                setting.getValue() instanceof ConfigList list
                                    ? list.render(ConfigRenderOptions.concise())
                                    : setting.getValue().unwrapped()))
                .toList());
  }

  Profile admin() {
    return admin;
  }

  /// Creates the user of the workloads. It may be repeated after a failure.
  boolean createUser(ClusterConnection cluster) {
    if (cluster.users().list().stream().noneMatch(user -> user.name().equals(USER))) {
      cluster.users().create(USER, password);
    }
    String principal = Caller.USER_PREFIX + USER;
    List<Acl> acls = new ArrayList<>();
    Stream.of(
            AclOperation.READ,
            AclOperation.WRITE,
            AclOperation.CREATE,
            AclOperation.DELETE,
            AclOperation.ALTER_CONFIGS)
        .forEach(each -> acls.add(Acl.allow(principal, each, Resource.topic(Acl.WILDCARD))));
    acls.add(Acl.allow(principal, AclOperation.READ, Resource.group(Acl.WILDCARD)));
    acls.add(Acl.allow(principal, AclOperation.ALTER_CONFIGS, Resource.group(Acl.WILDCARD)));
    acls.add(Acl.allow(principal, AclOperation.WRITE, Resource.transactionalId(Acl.WILDCARD)));
    acls.add(Acl.allow(principal, AclOperation.DESCRIBE, Resource.CLUSTER));
    cluster.acls().add(acls);
    return true;
  }

  Map<String, Object> kafkaSettings() {
    return kafkaSettings;
  }

  ClientSecurity nativeSettings() {
    return ClientSecurity.NONE
        .withTls(ClientTls.trusting(caFile))
        .withCredentials(Credentials.password(USER, password));
  }

  /// Puts TLS on a connection to a Kafka listener, and logs in.
  Socket logIn(Socket socket) throws IOException {
    String host = socket.getInetAddress().getHostAddress();
    Socket secured = tls.getSocketFactory().createSocket(socket, host, socket.getPort(), true);
    var handshake = new SaslHandshakeRequestData().setMechanism(MECHANISM);
    var _ = NodeClient.exchange(secured, new SaslHandshakeRequest.Builder(handshake), 0);
    SaslClient scram =
        new ScramSaslClientFactory()
            .createSaslClient(
                new String[] {MECHANISM}, null, "kafka", host, Map.of(), this::answer);
    byte[] token = scram.evaluateChallenge(new byte[0]);
    while (!scram.isComplete()) {
      var step = new SaslAuthenticateRequestData().setAuthBytes(token);
      var response =
          (SaslAuthenticateResponse)
              NodeClient.exchange(secured, new SaslAuthenticateRequest.Builder(step), 0);
      if (response.error() != Errors.NONE) {
        throw new IOException("the login failed: " + response.errorMessage());
      }
      token = scram.evaluateChallenge(response.saslAuthBytes());
    }
    return secured;
  }

  private void answer(Callback[] callbacks) {
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback name) {
        name.setName(USER);
      } else if (callback instanceof PasswordCallback secret) {
        secret.setPassword(password.toCharArray());
      }
    }
  }
}
