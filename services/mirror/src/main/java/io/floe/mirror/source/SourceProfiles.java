package io.floe.mirror.source;

import io.floe.adminclient.ClientSettings;
import io.floe.adminclient.Profile;
import io.floe.adminclient.RemoteException;
import io.floe.api.mirror.MirrorException;
import io.floe.model.mirror.MirrorSpec;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the settings of a connection to a source. The profile is read each time, so a new password
/// or certificate needs no restart.
///
/// @param directory null if `floe.mirror.profiles-dir` is not set
public record SourceProfiles(@Nullable Path directory) {

  /// Errors: [MirrorException] if the profile is wrong, or no address can work with it.
  Map<String, Object> connect(MirrorSpec spec, Consumer<Socket> onSocket) {
    try {
      return ClientSettings.of(spec.source(), profile(spec), "floe-mirror", onSocket);
    } catch (RemoteException e) {
      String message =
          String.valueOf(e.getMessage())
              .replace("--profile FILE or FLOE_PROFILE", "--source-profile NAME")
              .replace("give a --profile", "give a --source-profile");
      throw new MirrorException(
          e.kind() == RemoteException.Kind.INVALID
              ? MirrorException.Reason.INVALID_MIRROR
              : MirrorException.Reason.SOURCE_UNUSABLE,
          message);
    }
  }

  /// The servers must be the profile's own, so that its password goes to no other address.
  private Profile profile(MirrorSpec spec) {
    if (spec.profile() == null) {
      return Profile.NONE;
    }
    if (directory == null) {
      throw new MirrorException(
          MirrorException.Reason.INVALID_MIRROR,
          "a source profile needs floe.mirror.profiles-dir on every node");
    }
    Path file = directory.resolve(spec.profile() + ".properties");
    Profile profile = Profile.load(file);
    String servers = profile.bootstrapServers();
    if (servers == null
        || !Set.copyOf(ClientSettings.addresses(servers, profile))
            .equals(Set.copyOf(ClientSettings.addresses(spec.source(), profile)))) {
      throw new MirrorException(
          MirrorException.Reason.INVALID_MIRROR,
          "profile %s must set bootstrap.servers to the mirror's source, %s"
              .formatted(file, spec.source()));
    }
    return profile;
  }
}
