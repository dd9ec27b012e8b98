package io.raftkv.bootstrap.core;

import dagger.BindsInstance;
import dagger.Subcomponent;
import io.raftkv.application.group.Group;
import jakarta.inject.Named;

/** The object graph of one group. */
@Subcomponent(modules = GroupModule.class)
public interface GroupComponent {
  /** Creates the group, which touches no file before its start. */
  @Named(GroupModule.OWN)
  Group group();

  @Subcomponent.Factory
  interface Factory {
    GroupComponent create(@BindsInstance GroupSpec spec);
  }
}
