/**
 * A Kubernetes cluster for tests, on one machine and without a container engine.
 *
 * <p>The API server and the controller manager are the real programs, with their state in RaftKV:
 * see {@link io.raftkv.operator.rig.ControlPlane}. Stand-ins in the test's process play the other
 * parts: {@link io.raftkv.operator.rig.Kubelet} runs pods as processes, {@link
 * io.raftkv.operator.rig.Claims} provides volumes, and {@link io.raftkv.operator.rig.Services}
 * resolves names and forwards connections. Tests begin at {@link io.raftkv.operator.rig.Rig}.
 */
@NullMarked
package io.raftkv.operator.rig;

import org.jspecify.annotations.NullMarked;
