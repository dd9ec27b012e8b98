package io.raftkv.application.admission;

import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.admin.BackupEncryption;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.DebugArchives;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.admin.StoredValues;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.budget.ResponseBudget;

/**
 * The use cases of a node, which all its APIs serve.
 *
 * @param admissionControl admits requests, and gives access to keys
 * @param sessions logs users in; only while admission control {@linkplain
 *     AdmissionControl#hasAccounts has accounts}
 * @param accounts manages users. While nobody needs credentials, only the API of etcd does that
 * @param roles manages named roles, as {@code accounts} manages users
 * @param deadlines converts times to live, by the node's clock
 * @param slow selects the slow requests that the log warns about
 * @param responseBudget the memory for the responses under way in all APIs
 * @param requestBudget the memory for the bodies of the requests under way in all APIs
 */
public record UseCases(
    AdmissionControl admissionControl,
    Sessions sessions,
    Accounts accounts,
    Roles roles,
    Snapshots snapshots,
    BackupEncryption backupEncryption,
    StoredValues storedValues,
    Backups backups,
    DebugArchives debugArchives,
    NodeStatusProvider node,
    Cluster cluster,
    Shards shards,
    Deadlines deadlines,
    SlowRequests slow,
    ClusterLoad load,
    ResponseBudget responseBudget,
    ByteBudget requestBudget,
    Standby standby,
    StandbyFeed standbyFeed) {}
