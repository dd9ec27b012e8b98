package io.raftkv.adapters.http.routes.auth;

import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.application.admission.UseCases;
import io.undertow.util.Methods;

/** The table of the routes below {@code /auth}, which exist only while the node has accounts. */
public final class AuthRoutes {
  private AuthRoutes() {}

  public static void addTo(Routes routes, UseCases useCases) {
    addAccounts(routes, new AccountRoutes(useCases.sessions()));
    UserRoutes users = new UserRoutes(useCases.accounts(), useCases.roles());
    addUsers(routes, users);
    addUserParts(routes, users);
    addRoles(routes, new RoleRoutes(useCases.roles()));
    addApiKeys(routes, new ApiKeyRoutes(useCases.accounts()));
  }

  private static void addAccounts(Routes routes, AccountRoutes accounts) {
    routes
        .add(
            Route.at("/auth/login")
                .ofAccounts()
                .on(
                    Methods.POST,
                    Rule.PUBLIC,
                    "get a token for a username and password",
                    accounts::login))
        .add(
            Route.at("/auth/refresh")
                .ofAccounts()
                .on(
                    Methods.POST,
                    Rule.OWN_ACCOUNT,
                    "get a new token before the old one expires",
                    accounts::refresh))
        .add(
            Route.at("/auth/logout")
                .ofAccounts()
                .on(
                    Methods.POST,
                    Rule.OWN_ACCOUNT,
                    "end the session, with all its tokens",
                    accounts::logout))
        .add(
            Route.at("/auth/me")
                .ofAccounts()
                .on(Methods.GET, Rule.OWN_ACCOUNT, "get your user and its rights", accounts::me))
        .add(
            Route.at("/auth/password")
                .ofAccounts()
                .on(
                    Methods.PUT,
                    Rule.OWN_ACCOUNT,
                    "change your password",
                    accounts::changePassword));
  }

  private static void addUsers(Routes routes, UserRoutes users) {
    routes
        .add(
            Route.at("/auth/users")
                .ofAccounts()
                .on(Methods.GET, Rule.MANAGE_ACCESS, "list all users", users::list)
                .on(Methods.POST, Rule.MANAGE_ACCESS, "add a user", users::add))
        .add(
            Route.at("/auth/users/{id}")
                .ofAccounts()
                .on(Methods.GET, Rule.MANAGE_ACCESS, "get a user", users::get)
                .on(
                    Methods.PATCH,
                    Rule.MANAGE_ACCESS,
                    "change several of a user's rights at once",
                    users::update)
                .on(
                    Methods.DELETE,
                    Rule.MANAGE_ACCESS,
                    "delete a user and its API keys",
                    users::delete));
  }

  private static void addUserParts(Routes routes, UserRoutes users) {
    routes
        .add(
            Route.at("/auth/users/{id}/role")
                .ofAccounts()
                .on(Methods.PUT, Rule.MANAGE_ACCESS, "change a user's role", users::setRole))
        .add(
            Route.at("/auth/users/{id}/scopes")
                .ofAccounts()
                .on(
                    Methods.PUT,
                    Rule.MANAGE_ACCESS,
                    "change the keys that a user may reach",
                    users::setScopes))
        .add(
            Route.at("/auth/users/{id}/password")
                .ofAccounts()
                .on(
                    Methods.PUT,
                    Rule.MANAGE_ACCESS,
                    "change a user's password",
                    users::setPassword))
        .add(
            Route.at("/auth/users/{id}/disable")
                .ofAccounts()
                .on(Methods.POST, Rule.MANAGE_ACCESS, "disable a user", users::disable))
        .add(
            Route.at("/auth/users/{id}/enable")
                .ofAccounts()
                .on(Methods.POST, Rule.MANAGE_ACCESS, "enable a user", users::enable))
        .add(
            Route.at("/auth/users/{id}/grant")
                .ofAccounts()
                .on(Methods.POST, Rule.MANAGE_ACCESS, "give a user a named role", users::grantRole))
        .add(
            Route.at("/auth/users/{id}/revoke")
                .ofAccounts()
                .on(
                    Methods.POST,
                    Rule.MANAGE_ACCESS,
                    "take a named role from a user",
                    users::revokeRole));
  }

  private static void addApiKeys(Routes routes, ApiKeyRoutes keys) {
    routes
        .add(
            Route.at("/auth/api-keys")
                .ofAccounts()
                .on(Methods.GET, Rule.OWN_ACCOUNT, "list your API keys; admins see all", keys::list)
                .on(Methods.POST, Rule.OWN_ACCOUNT, "create an API key", keys::add))
        .add(
            Route.at("/auth/api-keys/{id}")
                .ofAccounts()
                .on(Methods.GET, Rule.OWN_ACCOUNT, "get an API key", keys::get)
                .on(Methods.DELETE, Rule.OWN_ACCOUNT, "revoke an API key", keys::delete));
  }

  private static void addRoles(Routes routes, RoleRoutes roles) {
    routes
        .add(
            Route.at("/auth/roles")
                .ofAccounts()
                .on(Methods.GET, Rule.MANAGE_ACCESS, "list all named roles", roles::list)
                .on(Methods.POST, Rule.MANAGE_ACCESS, "add a named role", roles::add))
        .add(
            Route.at("/auth/roles/{name}")
                .ofAccounts()
                .on(Methods.GET, Rule.MANAGE_ACCESS, "get a named role", roles::get)
                .on(
                    Methods.DELETE,
                    Rule.MANAGE_ACCESS,
                    "delete a named role, also from its users",
                    roles::delete))
        .add(
            Route.at("/auth/roles/{name}/grant")
                .ofAccounts()
                .on(
                    Methods.POST,
                    Rule.MANAGE_ACCESS,
                    "let a named role read or write a range of keys",
                    roles::grant))
        .add(
            Route.at("/auth/roles/{name}/revoke")
                .ofAccounts()
                .on(
                    Methods.POST,
                    Rule.MANAGE_ACCESS,
                    "take the permission for a range of keys from a named role",
                    roles::revoke));
  }
}
