package io.raftkv.operator.rig;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The volumes of one pod, as folders of this machine. Not thread-safe. */
final class PodVolumes {
  private final Machine machine;
  private final Path folder;
  private final Map<String, Path> paths = new HashMap<>();
  private final Map<String, Map<String, byte[]>> written = new HashMap<>();
  private @Nullable String token;
  private int versions;

  PodVolumes(Machine machine, Path folder) {
    this.machine = machine;
    this.folder = folder;
  }

  Path path(String volume) {
    return Objects.requireNonNull(paths.get(volume), volume);
  }

  /** Returns the pod's fsGroup, or the group of root if the pod has none. */
  static long group(Pod pod) {
    return Objects.requireNonNullElse(pod.getSpec().getSecurityContext().getFsGroup(), 0L);
  }

  /** Creates the missing volumes, and updates those of secrets and config maps. */
  void reconcile(Pod pod) throws IOException {
    Variables sources = new Variables(machine.cache(), pod);
    for (Volume volume : pod.getSpec().getVolumes()) {
      String name = volume.getName();
      if (volume.getSecret() != null) {
        var secret = volume.getSecret();
        var data = sources.secret(secret.getSecretName(), secret.getOptional());
        write(pod, name, select(data, secret.getItems()), secret.getDefaultMode());
      } else if (volume.getConfigMap() != null) {
        var map = volume.getConfigMap();
        var data = sources.configMap(map.getName(), map.getOptional());
        write(pod, name, select(data, map.getItems()), map.getDefaultMode());
      } else if (volume.getProjected() != null) {
        Map<String, byte[]> files = new TreeMap<>();
        for (VolumeProjection source : volume.getProjected().getSources()) {
          files.putAll(project(sources, source));
        }
        write(pod, name, files, volume.getProjected().getDefaultMode());
      } else if (!paths.containsKey(name)) {
        paths.put(name, writable(pod, volume));
      }
    }
  }

  private Path writable(Pod pod, Volume volume) throws IOException {
    if (volume.getEmptyDir() != null) {
      Path empty = Files.createDirectories(folder.resolve(volume.getName()));
      Folders.permit(empty, group(pod), 0777);
      return empty;
    }
    if (volume.getPersistentVolumeClaim() == null) {
      throw new IOException("the rig does not support the volume " + volume);
    }
    String name = volume.getPersistentVolumeClaim().getClaimName();
    PersistentVolumeClaim claim = machine.cache().claims().getByKey(Cache.key(pod, name));
    if (claim == null) {
      throw new IOException("persistentvolumeclaim \"" + name + "\" not found");
    }
    Path data = machine.claims().volume(claim);
    // Without fsGroup, only root may write to a new file system.
    if (group(pod) != 0) {
      Folders.permit(data, group(pod), 02775);
      Folders.permit(data.resolve("lost+found"), group(pod), 02770);
    }
    return data;
  }

  private Map<String, byte[]> project(Variables sources, VolumeProjection source)
      throws IOException {
    if (source.getSecret() != null) {
      var secret = source.getSecret();
      return select(sources.secret(secret.getName(), secret.getOptional()), secret.getItems());
    }
    if (source.getConfigMap() != null) {
      var map = source.getConfigMap();
      return select(sources.configMap(map.getName(), map.getOptional()), map.getItems());
    }
    if (source.getServiceAccountToken() != null) {
      return Map.of(source.getServiceAccountToken().getPath(), token(sources.pod()));
    }
    Map<String, byte[]> files = new TreeMap<>();
    for (var item : source.getDownwardAPI().getItems()) {
      files.put(item.getPath(), sources.field(item.getFieldRef().getFieldPath()).getBytes(UTF_8));
    }
    return files;
  }

  /** Returns a token of the pod's service account. The token is valid for an hour. */
  private byte[] token(Pod pod) {
    if (token == null) {
      token =
          machine
              .client()
              .serviceAccounts()
              .inNamespace(pod.getMetadata().getNamespace())
              .withName(pod.getSpec().getServiceAccountName())
              .tokenRequest()
              .getStatus()
              .getToken();
    }
    return token.getBytes(UTF_8);
  }

  private static Map<String, byte[]> select(Map<String, byte[]> data, List<KeyToPath> items)
      throws IOException {
    if (items.isEmpty() || data.isEmpty()) {
      return data;
    }
    Map<String, byte[]> files = new TreeMap<>();
    for (KeyToPath item : items) {
      byte[] value = data.get(item.getKey());
      if (value == null) {
        throw new IOException("references non-existent key: " + item.getKey());
      }
      files.put(item.getPath(), value);
    }
    return files;
  }

  /** Replaces all files in one step, as the kubelet does: they are links through one link. */
  private void write(Pod pod, String volume, Map<String, byte[]> files, int mode)
      throws IOException {
    Map<String, byte[]> old = written.get(volume);
    if (old != null
        && old.keySet().equals(files.keySet())
        && files.keySet().stream().allMatch(key -> Arrays.equals(old.get(key), files.get(key)))) {
      return;
    }
    Path root = folder.resolve(volume);
    versions++;
    Path version = Files.createDirectories(root.resolve(".." + versions));
    for (var file : files.entrySet()) {
      Path path = version.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, file.getValue());
      Folders.permit(path, group(pod), group(pod) == 0 ? mode : mode | 0440);
    }
    Path link = Files.createSymbolicLink(root.resolve("..next"), version.getFileName());
    Files.move(link, root.resolve("..data"), ATOMIC_MOVE);
    for (Path entry : Folders.list(version)) {
      Path name = entry.getFileName();
      if (!Files.exists(root.resolve(name), NOFOLLOW_LINKS)) {
        Files.createSymbolicLink(root.resolve(name), Path.of("..data").resolve(name));
      }
    }
    written.put(volume, files);
    paths.put(volume, root);
  }
}
