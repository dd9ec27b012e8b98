#!/usr/bin/env bash
# Builds the distribution of a commit from git's history, unless the cache has it, and prints its folder. A second call
# waits for the first. Usage: earlier-build.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/.."
commit=$(git rev-parse -q --verify "${1:?usage: earlier-build.sh COMMIT}^{commit}") ||
  { echo "This clone lacks the commit $1; if it is shallow, run git fetch --unshallow" >&2; exit 1; }
folder=${XDG_CACHE_HOME:-$HOME/.cache}/raftkv/earlier/$commit
mkdir -p "$folder"
exec 9>"$folder/lock"
flock 9
if [ ! -d "$folder/dist" ]; then
  rm -rf "$folder/sources"
  git archive --prefix=sources/ "$commit" | tar -x -C "$folder"
  cd "$folder/sources"
  # Releases up to 0.2.0 run their linters in the compiler. They take long, and change no class.
  sed -i '/-Xplugin:ErrorProne/d' pom.xml
  "$(command -v mvn || echo ./mvnw)" -B -q package -Dmaven.test.skip -Draftkv.licenses.skip -pl bootstrap -am \
    </dev/null >log 2>&1 || { cat log >&2; exit 1; }
  mv bootstrap/target/dist/raftkv-*/ "$folder/dist"
  rm -rf "$folder/sources"
fi
echo "$folder/dist"
