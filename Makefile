# The commands for users and developers of RaftKV. Each target calls Maven or a script.
MVN ?= $(if $(shell command -v mvn),mvn,./mvnw) -B -ntp
REPORT ?= target/benchmarks.md
DOCS ?=
# The parts of bench-goals to run.
SECTIONS ?= machine kubernetes everyday control-plane claims jmh one-key check-perf shards restart
VERSION = $(shell sed -n 's|.*<version>\(.*\)</version>.*|\1|p' pom.xml | head -1)
DIST = bootstrap/target/dist/raftkv-$(VERSION)

# The number of power losses in a soak test. The minutes of its kills, or of a simulation.
HISTORIES ?= 100000
MINUTES ?= 10
# The length of a chaos test, and its seed. A failure prints the seed, which repeats the test.
SECONDS ?= 60
SEED ?=
# The faults to inject, such as DAMAGE_END,KILL_ALL; empty for all.
FAULTS ?=
# The steps and mistakes of test-operations, such as RESTORE,ERASE and NONE,KILL; empty for all. Its seeds at a time.
STEPS ?=
MISTAKES ?=
PARALLEL ?= 2
# The most pairs of files in each of the two parts of test-damage. All pairs take about three hours.
PAIRS ?= 1000000
# The number of seeds of test-swaps.
SWAPS ?= 100
CHAOS = ChaosIT
UPGRADE = UpgradeIT
SEEDED = $(MVN) -q test -am -Draftkv.quiet=false -Dsurefire.failIfNoSpecifiedTests=false -Djunit.jupiter.execution.timeout.default=24h

.PHONY: build run test test-rest test-integration test-chaos simulate soak bench bench-quick bench-cluster bench-cluster-quick \
	test-chaos-shards test-long test-operator test-recipes test-upgrade bench-shards bench-shards-quick bench-encryption \
	bench-grpc bench-grpc-quick bench-etcd bench-etcd-quick bench-goals bench-goals-quick test-coverage \
	test-operations certs raft-cluster raft-cluster-stop docker-up docker-down dist packages lint verify fix clean \
	build-server build-cli install test-race release test-etcd-suites test-mutations test-damage \
	bench-sick-nodes bench-zookeeper bench-curator bench-interfaces bench-token test-swaps qualify

build:              ## build bin/kvstore, bin/kvcli and bin/raftkv, if a source has changed
	$(MVN) -q -Prun -Draftkv.flags=--version
	@mkdir -p bin && ln -sf $(addprefix ../$(DIST)/bin/,kvstore kvcli raftkv) bin/
build-server build-cli: build  ## the same, because the programs share their libraries
install: dist       ## install these programs on your PATH, or below PREFIX
	@deploy/install.sh $(DIST)
run:                ## build and start a server on port 8080
	$(MVN) -q -Prun
test:               ## run the linters and the quick unit tests
	$(MVN) test
lint:               ## run only the linters, on all sources, or on SOURCES=main or SOURCES=tests
	$(MVN) -q test -pl architecture-tests -am -Dtest=LintTest -Dsurefire.failIfNoSpecifiedTests=false \
	  -Draftkv.lint=$(or $(SOURCES),all) -Dbrief.jvm=-XX:+UseParallelGC
verify:             ## the same as test, and a core of the tests on real processes; needs only a JDK
	$(MVN) verify
test-rest:          ## run the other tests of CI, with all slices or SLICE=n; as root, installs what they need
	@MVN="$(MVN)" SLICE="$(SLICE)" .ci/rest
test-integration: verify test-rest  ## both
qualify:            ## run all long checks on the last commit, for hours, and print one table; see docs/hacking.md
	@MVN="$(MVN)" .ci/qualify
test-race:          ## run the tests of races between threads, under a model checker
	$(MVN) test -pl architecture-tests/races -am -Dtest='*RaceTest' -Dsurefire.failIfNoSpecifiedTests=false
test-mutations:     ## list the faults in deciding classes that no quick test notices: SUBJECT=votes; see docs/hacking.md
	$(MVN) -q process-test-classes -pl adapters-raft,adapters-storage -am
	@MVN="$(MVN)" architecture-tests/mutations/run.sh $(SUBJECT)
simulate:           ## draw new seeds for both simulations and the fuzzers: MINUTES=60; see docs/simulation.md
	$(SEEDED) -pl architecture-tests/simulation,architecture-tests/system -Dtest=ClusterSimulationTest,RaftSimulationTest \
	  -Dslow.jit=-XX:+TieredCompilation -Draftkv.seconds=$$((60 * $(MINUTES)))
	$(SEEDED) -pl architecture-tests/simulation -Dtest=ClockSimulationTest -Draftkv.seconds=$$((10 * $(MINUTES)))
	$(SEEDED) -pl adapters-grpc/etcd,adapters-raft,bootstrap/kvcli -Dtest='*FuzzTest' -Draftkv.seconds=$$((($(MINUTES) + 3) / 4))
test-damage:        ## damage each file of a member, and each pair of its files, in five ways: SEED=n PAIRS=n
	$(SEEDED) -pl architecture-tests/system -Dtest=DamagedFilesTest -Draftkv.pairs=$(PAIRS) $(if $(SEED),-Draftkv.seed=$(SEED))
	$(MVN) -q verify -pl architecture-tests/system -am -Dtest=none -Dit.test=DamagedMarkersIT -Draftkv.cold \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
	  -Draftkv.pairs=$(PAIRS) $(if $(SEED),-Draftkv.seed=$(SEED))
test-chaos:         ## inject random faults into a cluster and check all responses: SECONDS=600 SEED=n
	$(MVN) -q verify -pl architecture-tests/system -am -Dtest=none -Dit.test=$(CHAOS) \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
	  -Draftkv.chaos.seconds=$(SECONDS) $(if $(SEED),-Draftkv.chaos.seed=$(SEED)) \
	  $(if $(FAULTS),-Draftkv.chaos.faults=$(FAULTS)) \
	  -Djunit.jupiter.execution.timeout.default=24h
test-chaos-shards:  ## the same on five nodes, while shards split, merge and move: SECONDS=600 SEED=n
	$(MAKE) test-chaos CHAOS=ShardsIT
test-operations:    ## follow operators' procedures with random mistakes: MINUTES=30 SEED=n; see docs/hacking.md
	$(MVN) -q verify -pl architecture-tests/system -am -Dtest=none -Dit.test=OperationsIT -Dbrief.jvm=-XX:+UseSerialGC \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
	  -Draftkv.operations.minutes=$(MINUTES) -Draftkv.operations.parallel=$(PARALLEL) \
	  $(if $(SEED),-Draftkv.operations.seed=$(SEED)) $(if $(STEPS),-Draftkv.operations.steps=$(STEPS)) \
	  $(if $(MISTAKES),-Draftkv.operations.mistakes=$(MISTAKES))
test-operator:      ## run all scenarios of the Kubernetes operator against a real API server; see docs/hacking.md
	$(MVN) -q verify -pl deploy/operator/tests -am -Dtest=none -Dit.test='io/raftkv/operator/**/*IT' -Draftkv.operator.whole=true \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
test-long:          ## run only the rolling restarts and the longer recipes, for five minutes; needs haproxy
	$(MVN) -q verify -pl architecture-tests/system -am -Dtest=none \
	  -Dit.test=ClusterRecipesIT,DataRecipesIT,RollingRestartIT,RollingSecurityIT,ShardMembersIT \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
test-recipes:       ## run the recipes of the manual that need no Kubernetes, also the long ones; see docs/hacking.md
	$(MVN) -q verify -pl architecture-tests/system -am -Dtest=none -Dit.test='*RecipesIT' \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
test-upgrade:       ## build an earlier commit, and upgrade its cluster with shards under load: FROM=commit
	$(MVN) -q verify -pl architecture-tests/system -am -Dtest=none -Dit.test='$(UPGRADE)' \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
	  $(if $(FROM),-Draftkv.upgrade.from=$(FROM))
test-swaps:         ## swap etcd 3.4 to 3.7 after seeded lives and ends: SWAPS=100 SEED=n; see docs/hacking.md
	etcds=$$(.ci/older-etcds "$${XDG_CACHE_HOME:-$$HOME/.cache}/raftkv") && SWAPPED_ETCDS=$$etcds \
	$(MVN) -q verify -pl architecture-tests/system -am -Dtest=none -Dit.test=SeededSwapIT -Draftkv.quiet=false \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
	  -Draftkv.swaps=$(SWAPS) -Draftkv.swaps.parallel=$(PARALLEL) $(if $(SEED),-Draftkv.seed=$(SEED))
test-etcd-suites: dist  ## run etcd's own suites against bin/etcd, as root: SUITE=e2e TESTS=pattern
	.ci/etcd-suites $(DIST)/bin/etcd "$$SUITE" "$$TESTS"
soak:               ## test random power losses and kills for longer; a failure prints its seed
	$(MVN) -q verify -pl adapters-storage,architecture-tests/system -am -Dtest=PowerLossTest -Dit.test=KillLoopIT \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
	  -Draftkv.quiet=false -Draftkv.rest -Draftkv.histories=$(HISTORIES) -Draftkv.minutes=$(MINUTES) \
	  -Djunit.jupiter.execution.timeout.default=24h
bench: dist         ## measure one server for ten minutes; each benchmark writes REPORT; see docs/benchmarks.md
	DOCS=$(DOCS) bootstrap/benchmarks/run.sh full $(REPORT)
bench-quick: dist   ## the same, but short, only to see that the benchmarks work
	DOCS= bootstrap/benchmarks/run.sh quick $(REPORT)
bench-goals: dist   ## measure the goals beside etcd in 90 minutes; DOCS=docs/benchmarks.md also updates the manual
	SECTIONS="$(SECTIONS)" DOCS=$(DOCS) bootstrap/benchmarks/run.sh full $(REPORT)
bench-goals-quick: dist  ## the same in ten minutes, only to see that the benchmark works
	SECTIONS="$(SECTIONS)" DOCS= bootstrap/benchmarks/run.sh quick $(REPORT)
bench-cluster: dist ## compare three nodes with three of etcd for a quarter of an hour
	SECTIONS="machine cluster" DOCS=$(DOCS) bootstrap/benchmarks/run.sh full $(REPORT)
bench-cluster-quick: dist  ## the same in two minutes, only to see that the benchmark works
	SECTIONS="machine cluster" DOCS= bootstrap/benchmarks/run.sh quick $(REPORT)
bench-grpc: dist    ## compare gRPC and watches with etcd for a quarter of an hour
	SECTIONS="machine one-key control-plane" CASES="fanout delay" DOCS=$(DOCS) bootstrap/benchmarks/run.sh full $(REPORT)
bench-grpc-quick: dist  ## the same in two minutes, only to see that the benchmark works
	SECTIONS="machine one-key control-plane" CASES="fanout delay" DOCS= bootstrap/benchmarks/run.sh quick $(REPORT)
bench-etcd: dist    ## compare with etcd through etcd's API, for twenty minutes
	SECTIONS="machine control-plane" DOCS=$(DOCS) bootstrap/benchmarks/run.sh full $(REPORT)
bench-etcd-quick: dist  ## the same in two minutes, only to see that the benchmark works
	SECTIONS="machine control-plane" DOCS= bootstrap/benchmarks/run.sh quick $(REPORT)
bench-zookeeper: dist  ## compare with ZooKeeper, each through its Java client, for nine minutes
	SECTIONS="machine zookeeper" DOCS= bootstrap/benchmarks/run.sh full $(REPORT)
bench-curator: dist  ## compare the client's recipes with Curator's, for three minutes
	SECTIONS="machine curator" DOCS= bootstrap/benchmarks/run.sh full $(REPORT)
bench-interfaces: dist  ## time each feature through each interface, small and large, for eight minutes
	SECTIONS="machine interfaces" DOCS= bootstrap/benchmarks/run.sh full $(REPORT)
bench-shards: dist  ## measure what busy and idle shards cost, for a few minutes
	SECTIONS="machine shards" DOCS=$(DOCS) bootstrap/benchmarks/run.sh full $(REPORT)
bench-shards-quick: dist  ## the same, but short, only to see that the benchmark works
	SECTIONS="machine shards" DOCS= bootstrap/benchmarks/run.sh quick $(REPORT)
bench-sick-nodes: dist  ## compare what one sick node does to RaftKV and to etcd, for 25 minutes, as root: ROWS=pattern
	bootstrap/benchmarks/sick-nodes/run.py $(DIST) "$$ROWS"
bench-encryption: dist  ## compare updates and gets with and without encryption for six minutes
	mkdir -p target && head -c 32 /dev/urandom | base64 >target/benchmark-key
	SECTIONS="machine control-plane" CASES="update get" DOCS=$(DOCS) \
	  VARIANT="RAFTKV_ENCRYPTION__KEY=file:$(CURDIR)/target/benchmark-key" bootstrap/benchmarks/run.sh full $(REPORT)
bench-token: dist   ## compare the CPU time of a put with the cluster token's encryption and without, for four minutes
	SECTIONS=put-cpu VARIANT="RAFTKV_RAFT__CLUSTER_TOKEN=$$(head -c 32 /dev/urandom | base64)" \
	  bootstrap/benchmarks/run.sh full $(REPORT)
test-coverage:      ## run the tests of verify with coverage reports in each module's target/site/jacoco
	$(MVN) -Pcoverage verify
dist:               ## build the distribution, a folder and a tar.gz, in bootstrap/target/dist
	$(MVN) -q package -Dmaven.test.skip && bootstrap/src/train/make-dist.sh $(DIST)
packages:           ## build a .deb, an .rpm and a tar.gz with a Java runtime, in bootstrap/target/packages
	$(MVN) -q package -Dmaven.test.skip && MVN="$(MVN)" deploy/packages/build.sh
release:            ## build the archives, packages, chart, Maven artifacts, SBOM and checksums in target/release
	@MVN="$(MVN)" deploy/release.sh
fix:                ## format the sources; Maven itself must run on Java 21 or newer
	$(MVN) -q spotless:apply
clean:
	$(MVN) -q clean
	@rm -f bin/kvstore bin/kvcli bin/raftkv
certs:              ## create certificates for development in ./certs; CLIENT=name, HOSTS="a b", FORCE=1 replaces
	@CLIENT="$(CLIENT)" HOSTS="$(HOSTS)" FORCE="$(FORCE)" deploy/certs.sh
raft-cluster:       ## start three nodes on ports 8081-8083 and 7001-7003, with data in ./data/cluster; TLS=1 for TLS
	@MVN="$(MVN)" TLS="$(TLS)" deploy/raft-cluster.sh start
raft-cluster-stop:  ## stop these nodes and keep their data
	@deploy/raft-cluster.sh stop
docker-up:          ## start three nodes, HAProxy, Prometheus and Grafana in containers; see deploy/docker/compose.yml
	docker compose -f deploy/docker/compose.yml up -d --build --wait
docker-down:        ## stop these containers and keep the data in volumes
	docker compose -f deploy/docker/compose.yml down
