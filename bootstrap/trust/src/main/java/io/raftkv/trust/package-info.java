/** Trust in certificate authorities, within the limits that their own certificates state. */
package io.raftkv.trust;
