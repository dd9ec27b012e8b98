package io.raftkv.application.edge;

import io.raftkv.application.api.Accounts;
import io.raftkv.application.api.Backups;
import io.raftkv.application.api.ByteBudget;
import io.raftkv.application.api.Cluster;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.NodeStatusProvider;
import io.raftkv.application.api.ResponseBudget;
import io.raftkv.application.api.Roles;
import io.raftkv.application.api.Sessions;
import io.raftkv.application.api.Shards;
import io.raftkv.application.api.Snapshots;

/**
 * The use cases of a node, which all its APIs serve.
 *
 * @param entrance admits requests, and gives access to keys
 * @param sessions logs users in; only while the entrance {@linkplain AdmissionControl#hasAccounts
 *     has accounts}
 * @param accounts manages users. While nobody needs credentials, only the API of etcd does that
 * @param roles manages named roles, as {@code accounts} manages users
 * @param deadlines converts times to live, by the node's clock
 * @param slow selects the slow requests that the log warns about
 * @param answers the memory for the answers under way in all APIs
 * @param requests the memory for the bodies of the requests under way in all APIs
 */
public record UseCases(
    AdmissionControl entrance,
    Sessions sessions,
    Accounts accounts,
    Roles roles,
    Snapshots snapshots,
    Backups backups,
    NodeStatusProvider node,
    Cluster cluster,
    Shards shards,
    Deadlines deadlines,
    SlowRequests slow,
    ResponseBudget answers,
    ByteBudget requests) {}
