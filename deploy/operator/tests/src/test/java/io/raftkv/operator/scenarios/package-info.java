/** Tests that use the chart and the operator as their users do, in the cluster of the rig. */
@NullMarked
package io.raftkv.operator.scenarios;

import org.jspecify.annotations.NullMarked;
