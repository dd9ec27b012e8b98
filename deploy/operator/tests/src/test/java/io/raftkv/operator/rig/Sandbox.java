package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.raftkv.operator.rig.Images.Image;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The environment of one run of a container: its root folder, mounts, user and variables. The root
 * has the system's programs read-only, the image's distribution and the pod's volumes. The mounts
 * exist only in the container's own mount namespace.
 */
final class Sandbox {
  private static final String SCRIPT =
      "mount --all --fstab \"$1\" && echo \"$HOSTNAME\" >/proc/sys/kernel/hostname"
          + " && shift && exec chroot \"$@\"";

  private final Pod pod;
  private final Container container;
  private final Image image;
  private final Path root;
  private final Map<String, String> declared;
  private final Map<String, String> environment = new HashMap<>();
  private final StringBuilder mounts = new StringBuilder();
  private final long user;
  private final long group;

  /** Resolves the variables. Throws if they refer to something that does not exist. */
  Sandbox(Machine machine, Pod pod, Container container, Image image, Path root)
      throws IOException {
    this.pod = pod;
    this.container = container;
    this.image = image;
    this.root = root;
    declared = new Variables(machine.cache(), pod).of(container);
    environment.putAll(image.environment());
    environment.put("HOME", "/");
    environment.put(
        "HOSTNAME",
        Objects.requireNonNullElse(pod.getSpec().getHostname(), pod.getMetadata().getName()));
    environment.put("KUBERNETES_SERVICE_HOST", machine.network().controlPlane().address());
    environment.put("KUBERNETES_SERVICE_PORT", String.valueOf(ControlPlane.PORT));
    environment.putAll(declared);
    PodSecurityContext shared = pod.getSpec().getSecurityContext();
    user = first(Stream.of(security().getRunAsUser(), shared.getRunAsUser()));
    group = first(Stream.of(security().getRunAsGroup(), shared.getRunAsGroup()));
  }

  private static long first(Stream<Long> ids) {
    return ids.filter(Objects::nonNull).findFirst().orElse(Images.USER);
  }

  private SecurityContext security() {
    return Objects.requireNonNullElseGet(container.getSecurityContext(), SecurityContext::new);
  }

  /** Starts the container's process. Each step replaces the one before, so the id stays. */
  Process start(Network.Host host, PodVolumes volumes, Path dns, Path log) throws IOException {
    Folders.delete(root);
    addSystem(dns);
    bind(image.distribution(), image.home(), true);
    addVolumes(volumes);
    Files.createDirectories(messageFile().getParent());
    Folders.permit(Files.createFile(messageFile()), 0, 0666);
    String workingDir = Objects.requireNonNullElse(container.getWorkingDir(), image.workingDir());
    Files.createDirectories(inRoot(workingDir));
    Path table = Files.writeString(root.resolve("etc/fstab"), mounts);
    List<String> command =
        new ArrayList<>(List.of("unshare", "--mount", "--uts", "sh", "-c", SCRIPT, "sh"));
    command.add(table.toString());
    command.add("--userspec=+" + user + ":+" + group);
    command.add("--groups=+" + (PodVolumes.group(pod) == 0 ? group : PodVolumes.group(pod)));
    command.addAll(List.of(root.toString(), "env", "--chdir=" + workingDir));
    List<String> program = container.getCommand();
    Stream.concat(
            (program.isEmpty() ? image.entrypoint() : program).stream(),
            container.getArgs().stream())
        .forEach(word -> command.add(Variables.expand(word, declared)));
    return builder(host.inside(command)).redirectOutput(log.toFile()).start();
  }

  /** Starts a further process in the running container, for a probe or a hook. */
  Process exec(Process main, List<String> words) throws IOException {
    List<String> command = new ArrayList<>(List.of("nsenter", "--target=" + main.pid()));
    command.addAll(List.of("--mount", "--net", "--uts", "--root", "--wd"));
    command.addAll(List.of("--setuid=" + user, "--setgid=" + group));
    command.addAll(words);
    return builder(command).redirectOutput(Redirect.DISCARD).start();
  }

  /** Returns the file to which the container may write its termination message. */
  Path messageFile() {
    return inRoot(container.getTerminationMessagePath());
  }

  private ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = Programs.builder(command);
    builder.environment().putAll(environment);
    return builder.redirectInput(Path.of("/dev/null").toFile());
  }

  private void addSystem(Path dns) throws IOException {
    Path etc = Files.createDirectories(root.resolve("etc"));
    for (String name : List.of("/usr", "/bin", "/sbin", "/lib", "/lib64")) {
      Path path = Path.of(name);
      if (Files.isSymbolicLink(path)) {
        Files.createSymbolicLink(inRoot(name), Files.readSymbolicLink(path));
      } else if (Files.exists(path)) {
        bind(path, name, true);
      }
    }
    // Debian's programs and its Java have links into these folders.
    for (Path path : Folders.list(Path.of("/etc"))) {
      if (path.getFileName().toString().matches("alternatives|java.*|ssl")) {
        bind(path, path.toString(), true);
      }
    }
    bind(Images.JAVA, Images.JAVA.toString(), true);
    bind(dns, "/etc/dns", true);
    Files.createSymbolicLink(etc.resolve("hosts"), Path.of("dns/hosts"));
    Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files\n");
    Files.writeString(etc.resolve("host.conf"), "multi on\n");
    mounts.append("proc ").append(escape(Files.createDirectory(inRoot("/proc"))));
    mounts.append(" proc defaults 0 0\n");
    for (String device : List.of("/dev/null", "/dev/zero", "/dev/random", "/dev/urandom")) {
      bind(Path.of(device), device, false);
    }
    boolean readOnly = Boolean.TRUE.equals(security().getReadOnlyRootFilesystem());
    Folders.permit(Files.createDirectories(inRoot("/tmp")), 0, readOnly ? 0755 : 01777);
  }

  private void addVolumes(PodVolumes volumes) throws IOException {
    List<VolumeMount> outerFirst = new ArrayList<>(container.getVolumeMounts());
    outerFirst.sort(Comparator.comparing(VolumeMount::getMountPath));
    for (VolumeMount mount : outerFirst) {
      Path source = volumes.path(mount.getName());
      if (mount.getSubPath() != null) {
        source = source.resolve(mount.getSubPath());
        if (!Files.exists(source)) {
          Folders.permit(Files.createDirectories(source), PodVolumes.group(pod), 02775);
        }
      }
      bind(source, mount.getMountPath(), Boolean.TRUE.equals(mount.getReadOnly()));
    }
  }

  private void bind(Path source, String target, boolean readOnly) throws IOException {
    Path point = inRoot(target);
    if (Files.isDirectory(source)) {
      Files.createDirectories(point);
    } else {
      Files.createDirectories(point.getParent());
      Files.createFile(point);
    }
    mounts.append(escape(source)).append(' ').append(escape(point));
    mounts.append(" none bind,X-mount.mkdir").append(readOnly ? ",ro" : "").append(" 0 0\n");
  }

  private static String escape(Path path) {
    return path.toString().replace(" ", "\\040");
  }

  private Path inRoot(String path) {
    return Path.of(root.toString(), path);
  }
}
