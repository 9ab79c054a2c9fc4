# Overrides of the plan guard. Each entry accepts the violation of one rule by one resource. See docs/pulumi/deploy.md#the-plan-guard.
#
# - `resource` is the URN of the resource, or the end of its URN from the type on.
# - `expires` is the last valid day. Choose a near one. An expired entry accepts nothing.
#
# The summary of a refused plan ends with the entries that would accept it. An example:
#
# - { resource: "hcloud:index/server:Server::vps-0", rule: protected, reason: the host is retired, expires: 2099-12-31 }
