package io.raftkv.bootstrap.core;

import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.api.auth.Credentials;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The settings of access control.
 *
 * @param isEnabled whether the settings require credentials
 * @param wasEnabled whether the store needs credentials since it has had access control before
 * @param allowsAnonymous whether callers without credentials are admitted all the same
 * @param soleKey the only key that may use the node; empty for normal access control
 */
public record AccessOptions(
    boolean isEnabled,
    BooleanSupplier wasEnabled,
    boolean allowsAnonymous,
    Optional<Credentials.ApiKey> soleKey,
    AdminBootstrap.Secrets firstAdmin,
    Duration tokenLife) {}
