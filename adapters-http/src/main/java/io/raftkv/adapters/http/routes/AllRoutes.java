package io.raftkv.adapters.http.routes;

import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.console.ConsoleRoutes;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.adapters.http.routes.admin.AdminRoutes;
import io.raftkv.adapters.http.routes.admin.BackupRoute;
import io.raftkv.adapters.http.routes.admin.ClusterChangeRoutes;
import io.raftkv.adapters.http.routes.admin.ClusterRoutes;
import io.raftkv.adapters.http.routes.admin.NodeRoutes;
import io.raftkv.adapters.http.routes.admin.ShardRoutes;
import io.raftkv.adapters.http.routes.admin.StandbyFeedRoutes;
import io.raftkv.adapters.http.routes.admin.StandbyRoutes;
import io.raftkv.adapters.http.routes.admin.StoredBackupRoutes;
import io.raftkv.adapters.http.routes.auth.AuthRoutes;
import io.raftkv.adapters.http.routes.diagnosis.DebugRoute;
import io.raftkv.adapters.http.routes.diagnosis.TopRoute;
import io.raftkv.adapters.http.routes.diagnosis.UsageRoute;
import io.raftkv.adapters.http.routes.kv.BatchRoute;
import io.raftkv.adapters.http.routes.kv.CopyRoutes;
import io.raftkv.adapters.http.routes.kv.ImportRoutes;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.adapters.http.routes.kv.KeyRoutes;
import io.raftkv.adapters.http.routes.kv.ListRoute;
import io.raftkv.adapters.http.routes.kv.PrefixDeletionRoute;
import io.raftkv.adapters.http.routes.kv.TxnRoute;
import io.raftkv.adapters.http.routes.kv.UndoRoutes;
import io.raftkv.adapters.http.routes.lease.LeaseRoutes;
import io.raftkv.adapters.http.routes.lease.LockRoutes;
import io.raftkv.adapters.http.routes.watch.WatchRoute;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.Standby;
import io.undertow.util.Methods;
import java.util.function.Supplier;

/** The table of all routes, with the rule that says who may call each. */
public final class AllRoutes {
  private AllRoutes() {}

  /**
   * Returns the routes that the options turn on.
   *
   * @param metrics returns the metrics in Prometheus text format
   */
  public static Routes of(HttpOptions options, UseCases useCases, Supplier<String> metrics) {
    Routes routes = new Routes();
    addKeys(routes, new KeyRoutes(useCases.node()), new KeyDetailRoutes(useCases.deadlines()));
    addStore(routes, useCases.deadlines());
    new ImportRoutes(useCases).addTo(routes);
    UndoRoutes.addTo(routes, useCases.standbyFeed().changes()::storeId, useCases.standby());
    CopyRoutes.addTo(routes);
    routes.add(UsageRoute.route());
    addLeases(routes);
    addLocks(routes);
    addNode(routes, options, useCases, new NodeRoutes(useCases, metrics));
    if (options.edge().console()) {
      addConsole(routes, new ConsoleRoutes());
    }
    addAdmin(
        routes,
        new AdminRoutes(useCases.snapshots(), useCases.storedValues()),
        new BackupRoute(useCases));
    addStoredBackups(routes, new StoredBackupRoutes(useCases.backups(), useCases.standby()));
    new DebugRoute(useCases).addTo(routes);
    addCluster(routes, useCases.cluster(), useCases.node(), useCases.standby());
    new TopRoute(useCases.load()).addTo(routes);
    new ShardRoutes(useCases.shards()).addTo(routes);
    new StandbyRoutes(useCases.standby()).addTo(routes);
    new StandbyFeedRoutes(useCases).addTo(routes);
    AuthRoutes.addTo(routes, useCases);
    return routes;
  }

  private static void addKeys(Routes routes, KeyRoutes keys, KeyDetailRoutes details) {
    routes
        .add(
            Route.at("/keys/{key}")
                .withSlashes()
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "read a value",
                    keys::get,
                    "consistency",
                    "revision",
                    "at")
                .on(Methods.PUT, Rule.WRITE_KEYS, "write a value", keys::put, "ttl", "lease")
                .on(Methods.DELETE, Rule.WRITE_KEYS, "delete a key", keys::delete))
        .add(
            Route.at("/keys/{key}/ttl")
                .withSlashes()
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "read the time to live",
                    details::ttl,
                    "consistency")
                .on(Methods.PUT, Rule.WRITE_KEYS, "set the time to live", details::putTtl, "ttl"))
        .add(
            Route.at("/keys/{key}/cas")
                .withSlashes()
                .on(
                    Methods.POST,
                    Rule.WRITE_KEYS,
                    "write a value if the key has the expected version",
                    details::compareAndSet))
        .add(
            Route.at("/keys/{key}/version")
                .withSlashes()
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "read a value with its version",
                    details::version,
                    "consistency",
                    "revision",
                    "at"));
  }

  private static void addStore(Routes routes, Deadlines deadlines) {
    routes
        .add(
            Route.at("/keys")
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "list keys in pages",
                    new ListRoute(deadlines)::get,
                    ListRoute.PARAMETERS)
                .on(
                    Methods.DELETE,
                    Rule.WRITE_KEYS,
                    "delete all keys with a prefix",
                    new PrefixDeletionRoute(deadlines)::delete,
                    PrefixDeletionRoute.PARAMETERS))
        .add(
            Route.at("/batch")
                .on(
                    Methods.POST,
                    Rule.WRITE_KEYS,
                    "apply several operations, all or none",
                    new BatchRoute(deadlines)::post))
        .add(
            Route.at("/txn")
                .on(
                    Methods.POST,
                    Rule.WRITE_KEYS,
                    "compare, then apply one of two lists of operations",
                    new TxnRoute(deadlines)::post,
                    ValueEncoding.PARAMETER))
        .add(
            Route.at("/watch")
                .longLived()
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "follow changes as server-sent events",
                    new WatchRoute(deadlines)::get,
                    WatchRoute.PARAMETERS));
  }

  private static void addLeases(Routes routes) {
    routes
        .add(
            Route.at("/leases")
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "list leases in pages",
                    LeaseRoutes::list,
                    LeaseRoutes.LIST_PARAMETERS)
                .on(Methods.POST, Rule.WRITE_KEYS, "create a lease", LeaseRoutes::grant))
        .add(
            Route.at("/leases/{id}")
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "get a lease with its keys",
                    LeaseRoutes::get,
                    "keys")
                .on(
                    Methods.DELETE,
                    Rule.WRITE_KEYS,
                    "end a lease and delete its keys",
                    LeaseRoutes::revoke))
        .add(
            Route.at("/leases/{id}/renew")
                .vital()
                .on(
                    Methods.POST,
                    Rule.WRITE_KEYS,
                    "give a lease its full time to live again",
                    LeaseRoutes::renew));
  }

  private static void addLocks(Routes routes) {
    routes.add(
        Route.at("/locks")
            .on(
                Methods.GET,
                Rule.READ_KEYS,
                "list locks with their holders and waiters",
                LockRoutes::list,
                LockRoutes.LIST_PARAMETERS));
    routes.add(
        Route.at("/locks/{name}")
            .withSlashes()
            .longLived()
            .on(
                Methods.GET,
                Rule.READ_KEYS,
                "show who holds a lock and who waits for it",
                LockRoutes::show,
                LockRoutes.SHOW_PARAMETERS)
            .on(
                Methods.POST,
                Rule.WRITE_KEYS,
                "acquire a lock",
                LockRoutes::acquire,
                ValueEncoding.PARAMETER)
            .on(
                Methods.PUT,
                Rule.WRITE_KEYS,
                "change the value that the holder of a lock shows",
                LockRoutes::proclaim,
                ValueEncoding.PARAMETER)
            .on(
                Methods.DELETE,
                Rule.WRITE_KEYS,
                "release a lock, or stop waiting for it",
                LockRoutes::release,
                "lease",
                "token"));
  }

  private static void addNode(
      Routes routes, HttpOptions options, UseCases useCases, NodeRoutes nodes) {
    routes
        .add(
            Route.at("/health")
                .on(Methods.GET, Rule.PUBLIC, "check whether the process works", nodes::health))
        .add(
            Route.at("/ready")
                .on(
                    Methods.GET,
                    Rule.PUBLIC,
                    "check whether the node is ready for traffic",
                    nodes::ready,
                    "primary"))
        .add(
            Route.at("/stats")
                .on(
                    Methods.GET,
                    Rule.READ_STATUS,
                    "get the node's counts and sizes",
                    nodes::statistics))
        .add(
            Route.at("/openapi.json")
                .on(
                    Methods.GET,
                    Rule.PUBLIC,
                    "get the OpenAPI description of this API",
                    OpenApiRoute::get))
        .add(
            Route.at("/")
                .on(
                    Methods.GET,
                    Rule.PUBLIC,
                    "get this overview",
                    call ->
                        nodes.root(
                            call, routes.listing(useCases.admissionControl().hasAccounts()))));
    if (options.metricsEnabled()) {
      routes.add(
          Route.at("/metrics")
              .on(
                  Methods.GET,
                  Rule.READ_METRICS,
                  "get metrics in Prometheus text format",
                  nodes::metrics));
    }
  }

  private static void addConsole(Routes routes, ConsoleRoutes console) {
    routes
        .add(Route.at("/ui").on(Methods.GET, Rule.PUBLIC, "open the web console", console::page))
        .add(
            Route.at("/ui/{file}")
                .on(Methods.GET, Rule.PUBLIC, "get a file of the web console", console::file));
  }

  private static void addStoredBackups(Routes routes, StoredBackupRoutes backups) {
    routes.add(
        Route.at("/admin/backups")
            .longLived()
            .on(
                Methods.GET,
                Rule.COPY_STATE,
                "get the newest backup in the place for backups",
                backups::get)
            .on(
                Methods.POST,
                Rule.COPY_STATE,
                "store a backup in the place for backups now",
                backups::take,
                "consistency"));
  }

  private static void addAdmin(Routes routes, AdminRoutes admin, BackupRoute backup) {
    routes
        .add(
            Route.at("/admin/snapshot")
                .longLived()
                .on(Methods.POST, Rule.COPY_STATE, "take a snapshot now", admin::snapshot))
        .add(
            Route.at("/admin/backup")
                .longLived()
                .on(
                    Methods.GET,
                    Rule.BACKUP,
                    "download a backup of the current state",
                    backup::get,
                    "consistency",
                    "plain"))
        .add(
            Route.at("/admin/compact")
                .on(
                    Methods.POST,
                    Rule.COMPACT,
                    "drop the history before a revision",
                    AdminRoutes::compact))
        .add(
            Route.at("/admin/erase")
                .on(
                    Methods.POST,
                    Rule.COPY_STATE,
                    "erase compacted values from this node's disk",
                    admin::erase))
        .add(
            Route.at("/admin/revision")
                .on(
                    Methods.POST,
                    Rule.COMPACT,
                    "make revisions go on above those of another store",
                    AdminRoutes::bumpRevision));
  }

  private static void addCluster(
      Routes routes, Cluster cluster, NodeStatusProvider node, Standby standby) {
    ClusterRoutes views = new ClusterRoutes(cluster, node, standby);
    ClusterChangeRoutes changes = new ClusterChangeRoutes(cluster);
    routes
        .add(
            Route.at("/cluster/nodes")
                .forOtherSite() // which asks whether this site encrypts its files
                .on(
                    Methods.GET,
                    Rule.READ_STATUS,
                    "list the members and their progress",
                    views::nodes))
        .add(
            Route.at("/cluster/leader")
                .on(Methods.GET, Rule.READ_STATUS, "get the leader", views::leader))
        .add(
            Route.at("/cluster/leadership")
                .on(
                    Methods.GET,
                    Rule.READ_STATUS,
                    "get the leader, with terms and log indexes",
                    views::leadership))
        .add(
            Route.at("/cluster/join")
                .longLived()
                .on(Methods.POST, Rule.JOIN, "add a node to the cluster", changes::join))
        .add(
            Route.at("/cluster/promote")
                .on(Methods.POST, Rule.MANAGE_CLUSTER, "give a learner a vote", changes::promote))
        .add(
            Route.at("/cluster/remove")
                .on(
                    Methods.POST,
                    Rule.MANAGE_CLUSTER,
                    "remove a node from the cluster",
                    changes::remove))
        .add(
            Route.at("/cluster/leadership/stepdown")
                .on(
                    Methods.POST,
                    Rule.MANAGE_CLUSTER,
                    "hand over the leadership to another member",
                    changes::stepDown))
        .add(
            Route.at("/cluster/leadership/transfer")
                .on(
                    Methods.POST,
                    Rule.MANAGE_CLUSTER,
                    "hand over the leadership to a given member",
                    changes::transfer));
  }
}
