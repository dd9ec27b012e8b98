package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The stand-in for a volume provisioner. A volume is a folder, which is deleted with its claim. Its
 * size is only a number in the claim's status. The API server decides whether a claim may grow.
 */
final class Claims {
  private final KubernetesClient client;
  private final Cache cache;
  private final Path folder;
  private final Journal journal;

  Claims(KubernetesClient client, Cache cache, Path folder, Journal journal) throws IOException {
    this.client = client;
    this.cache = cache;
    this.folder = Files.createDirectories(folder);
    this.journal = journal;
    addClass(Rig.GROWING_CLASS, true);
    addClass(Rig.FIXED_CLASS, false);
  }

  private void addClass(String name, boolean growing) {
    client
        .resource(
            new StorageClassBuilder()
                .withNewMetadata()
                .withName(name)
                .addToAnnotations(
                    "storageclass.kubernetes.io/is-default-class", String.valueOf(growing))
                .endMetadata()
                .withProvisioner("raftkv.io/folders")
                .withAllowVolumeExpansion(growing)
                .build())
        .create();
  }

  /** Returns the folder with the claim's data. */
  Path volume(PersistentVolumeClaim claim) {
    return folder.resolve(claim.getMetadata().getName() + "-" + claim.getMetadata().getUid());
  }

  /** Binds and grows claims, and deletes the volumes of deleted claims. */
  void reconcile() throws IOException {
    Set<Path> used = new HashSet<>();
    for (PersistentVolumeClaim claim : cache.claims().list()) {
      used.add(volume(claim));
      String storageClass = claim.getSpec().getStorageClassName();
      if (Rig.GROWING_CLASS.equals(storageClass) || Rig.FIXED_CLASS.equals(storageClass)) {
        provide(claim);
      }
    }
    for (Path volume : Folders.list(folder)) {
      if (!used.contains(volume)) {
        Folders.delete(volume);
        journal.note("volume " + volume.getFileName(), "deleted");
      }
    }
  }

  private void provide(PersistentVolumeClaim claim) throws IOException {
    Quantity size =
        Objects.requireNonNull(claim.getSpec().getResources().getRequests().get("storage"));
    if (claim.getSpec().getVolumeName() == null) {
      // A new ext4 file system is not empty either.
      Files.createDirectories(volume(claim).resolve("lost+found"));
      String name = "pvc-" + claim.getMetadata().getUid();
      client.resource(claim.edit().editSpec().withVolumeName(name).endSpec().build()).update();
    } else if (!Map.of("storage", size).equals(claim.getStatus().getCapacity())) {
      PersistentVolumeClaim bound =
          claim
              .edit()
              .editStatus()
              .withPhase("Bound")
              .withAccessModes(claim.getSpec().getAccessModes())
              .withCapacity(Map.of("storage", size))
              .endStatus()
              .build();
      client.resource(bound).updateStatus();
      journal.note("volume " + volume(claim).getFileName(), "has " + size);
    }
  }
}
