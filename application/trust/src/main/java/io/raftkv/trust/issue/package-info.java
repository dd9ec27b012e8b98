/** Creates certificates. Only this package needs Bouncy Castle, which its users must bring. */
@org.jspecify.annotations.NullMarked
package io.raftkv.trust.issue;
