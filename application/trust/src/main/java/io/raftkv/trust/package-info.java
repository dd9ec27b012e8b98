/** TLS from PEM files, with trust in authorities within the limits of their own certificates. */
package io.raftkv.trust;
