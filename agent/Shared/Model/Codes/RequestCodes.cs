namespace MySqlHa.Model;

/// <summary>The reason codes about the requests of operators.</summary>
public static class RequestCodes
{
    internal static readonly ReasonGroup AnswersGroup = new("Answers to commands");

    public static readonly ReasonCode NewLeader = AnswersGroup.Add("new-leader", "It is done, or in progress as requested", "Nothing");
    public static readonly ReasonCode Voters = AnswersGroup.AddLikeLast("voters");
    public static readonly ReasonCode MaintenanceOver = AnswersGroup.AddLikeLast("maintenance-over");
    public static readonly ReasonCode Planned = AnswersGroup.AddLikeLast("planned");
    public static readonly ReasonCode Cancelled = AnswersGroup.AddLikeLast("cancelled");
    public static readonly ReasonCode Drill = AnswersGroup.AddLikeLast("drill");
    public static readonly ReasonCode CanSwitchOver = AnswersGroup.Add("can-switch-over", "Dry run: it is possible", "Nothing");
    public static readonly ReasonCode CanBePlanned = AnswersGroup.AddLikeLast("can-be-planned");
    public static readonly ReasonCode CanDrill = AnswersGroup.AddLikeLast("can-drill");
    public static readonly ReasonCode OtherEpoch = AnswersGroup.Add(
        "other-epoch", "The epoch that you named is over", "Check the state, then repeat the request");
    public static readonly ReasonCode NotController = AnswersGroup.Add(
        "not-controller", "The controller has just changed, or the node reaches no majority",
        "Repeat the request, if necessary at another node");
    public static readonly ReasonCode NoController = AnswersGroup.AddLikeLast("no-controller");
    public static readonly ReasonCode NotPlanned = AnswersGroup.AddLikeLast("not-planned");
    public static readonly ReasonCode NoAnswer = AnswersGroup.Add(
        "no-answer", "The result is unknown", "Check `mysqlha history` before you repeat the request");
    public static readonly ReasonCode TimedOut = AnswersGroup.AddLikeLast("timed-out");
    public static readonly ReasonCode UnknownVerb = AnswersGroup.Add(
        "unknown-verb", "An agent is too old for this request", "Upgrade it first");
    public static readonly ReasonCode DoesNotAsk = AnswersGroup.Add(
        "does-not-ask", "An agent answers at this address, but has not asked to join for 30 s",
        "Ask it why: `mysqlha status --address ADDRESS`");
    public static readonly ReasonCode OtherKey = AnswersGroup.Add(
        "other-key", "The agent at this address has another ring key", "Give it this ring's key");
    public static readonly ReasonCode Queries = AnswersGroup.Add("queries", "The answer has the requested list", "Nothing");
    public static readonly ReasonCode SlowLog = AnswersGroup.AddLikeLast("slow-log");
    public static readonly ReasonCode Users = AnswersGroup.AddLikeLast("users");
    public static readonly ReasonCode BadSpan = AnswersGroup.Add(
        "bad-span", "The history has no such time, or the span is too long to be read in time", "Ask for a shorter span of the last week");
    public static readonly ReasonCode NotCounted = AnswersGroup.Add("not-counted", "`performance_schema` is off", "Remove that setting");
    public static readonly ReasonCode NoSession = AnswersGroup.Add(
        "no-session", "The session has ended, or is the cluster's own", "Look it up in `mysqlha queries`");
    public static readonly ReasonCode NotAClient = AnswersGroup.AddLikeLast("not-a-client");
    public static readonly ReasonCode UserAdded = AnswersGroup.Add("user-added", "The account is changed", "Nothing");
    public static readonly ReasonCode UserRemoved = AnswersGroup.AddLikeLast("user-removed");
    public static readonly ReasonCode UserPassword = AnswersGroup.AddLikeLast("user-password");
    public static readonly ReasonCode UserRepaired = AnswersGroup.AddLikeLast("user-repaired");
    public static readonly ReasonCode BadUser = AnswersGroup.Add(
        "bad-user", "The name is invalid, taken, unknown, or the definer of stored objects", "Choose another name");
    public static readonly ReasonCode UserExists = AnswersGroup.AddLikeLast("user-exists");
    public static readonly ReasonCode NoSuchUser = AnswersGroup.AddLikeLast("no-such-user");
    public static readonly ReasonCode UserIsDefiner = AnswersGroup.AddLikeLast("user-is-definer");
    public static readonly ReasonCode LeadsAlready = AnswersGroup.Add("leads-already", "The requested node is already leader", "Nothing");
    public static readonly ReasonCode AnotherLeads = AnswersGroup.Add(
        "another-leads", "Another node became leader", "Check `mysqlha history`");
    public static readonly ReasonCode LeadsOn = AnswersGroup.Add(
        "leads-on", "The node is in maintenance and still leads, because no other node can", "Repair a follower; then it hands over");
    public static readonly ReasonCode NotEstablished = AnswersGroup.Add(
        "not-established", "No commit of the current leader has been acknowledged yet", "Wait; see `waiting-for-ackers`");
    public static readonly ReasonCode Comparing = AnswersGroup.Add(
        "comparing", "A comparison is under way, or has ended", "Read `comparison` in the answer");
    public static readonly ReasonCode Compared = AnswersGroup.AddLikeLast("compared");
    public static readonly ReasonCode NotCompared = AnswersGroup.Add(
        "not-compared", "The member cannot be compared now, or no object has this name", "The message says why");
    public static readonly ReasonCode NoSuchTable = AnswersGroup.AddLikeLast("no-such-table");
    public static readonly ReasonCode NoCandidate = AnswersGroup.Add(
        "no-candidate", "No follower can lead, or too few could acknowledge", "`mysqlha explain`");
    public static readonly ReasonCode SwitchoverUnderWay = AnswersGroup.Add(
        "switchover-under-way", "Another change is in progress, and only one is possible at a time", "Wait");
    public static readonly ReasonCode ChangeUnderWay = AnswersGroup.AddLikeLast("change-under-way");
    public static readonly ReasonCode ChangeOfMembers = AnswersGroup.AddLikeLast("change-of-members");
    public static readonly ReasonCode ClientsInTheWay = AnswersGroup.Add(
        "clients-in-the-way",
        "Clients of the leader have been writing or holding table locks for more than half a lease; a switchover waits 10 s for them. "
        + "Or clients of a node to restart or clone are still busy after `--grace`",
        "Wait, or use `--grace 5m`; `--force` ends their sessions");
    public static readonly ReasonCode Announcing = AnswersGroup.Add(
        "announcing", "Everything is ready for the switchover, and clients begin to log in to the next leader", "Wait");
    public static readonly ReasonCode Placing = AnswersGroup.Add(
        "placing", "The followers do not replicate from the next leader yet", "Wait");
    public static readonly ReasonCode TooLate = AnswersGroup.Add(
        "too-late", "The leader has already handed over, so the switchover cannot be cancelled", "Switch back if necessary");
    public static readonly ReasonCode NothingToCancel = AnswersGroup.Add(
        "nothing-to-cancel", "There is nothing to cancel or to end", "Nothing");
    public static readonly ReasonCode NotInMaintenance = AnswersGroup.AddLikeLast("not-in-maintenance");
    public static readonly ReasonCode PlannedAlready = AnswersGroup.Add(
        "planned-already", "A switchover is already planned", "`mysqlha switchover --cancel`");
    public static readonly ReasonCode PlanWaits = AnswersGroup.Add(
        "plan-waits", "A planned switchover cannot begin yet, or was dropped", "Remove the causes",
        "operation/runbook.md#mysqlhaswitchoverdropped");
    public static readonly ReasonCode PlanDropped = AnswersGroup.AddLikeLast("plan-dropped");
    public static readonly ReasonCode InThePast = AnswersGroup.Add(
        "in-the-past", "The time or number is not allowed", "Use an allowed value");
    public static readonly ReasonCode TooFar = AnswersGroup.AddLikeLast("too-far");
    public static readonly ReasonCode BadTime = AnswersGroup.AddLikeLast("bad-time");
    public static readonly ReasonCode BadCount = AnswersGroup.AddLikeLast("bad-count");
    public static readonly ReasonCode NoTarget = AnswersGroup.Add(
        "no-target", "Data loss can be accepted only for a named node", "Add `--to N`");
    public static readonly ReasonCode NoMember = AnswersGroup.Add("no-member", "No member has this name", "`mysqlha status` lists them");
    public static readonly ReasonCode TooFewVoters = AnswersGroup.Add(
        "too-few-voters", "Too few voters would remain without this member", "Bring others back, or add a node first");
    public static readonly ReasonCode TooFewAlive = AnswersGroup.AddLikeLast("too-few-alive");
    public static readonly ReasonCode LeavingWaits = AnswersGroup.Add(
        "leaving-waits", "The removal of a member or a change of voters waits, or was dropped", "The message has the reason");
    public static readonly ReasonCode LeavingDropped = AnswersGroup.AddLikeLast("leaving-dropped");
    public static readonly ReasonCode VotersWait = AnswersGroup.AddLikeLast("voters-wait");
    public static readonly ReasonCode TooManyAway = AnswersGroup.Add(
        "too-many-away", "A majority would be in maintenance", "End the maintenance of another node");
    public static readonly ReasonCode TooFewFollowers = AnswersGroup.Add(
        "too-few-followers",
        "A drill would leave too few followers, too few are connected for a change of accounts, or the leader is not ready",
        "Wait until all members are `ok` in `mysqlha status`");
    public static readonly ReasonCode LeaderNotReady = AnswersGroup.AddLikeLast("leader-not-ready");
    public static readonly ReasonCode NotFounded = AnswersGroup.Add(
        "not-founded", "The node that was asked is not in a cluster yet", "Wait, or see `mysqlha explain`");
    public static readonly ReasonCode PasswordRotating = AnswersGroup.Add(
        "password-rotating", "Both passwords work, or the old one has ended", "Finish a rotation when all clients have the new password");
    public static readonly ReasonCode PasswordRotated = AnswersGroup.AddLikeLast("password-rotated");
    public static readonly ReasonCode NoRotation = AnswersGroup.Add(
        "no-rotation", "There is no rotation of the password to finish", "Begin one with `mysqlha user rotate`");
    public static readonly ReasonCode NotConfirmed = AnswersGroup.Add(
        "not-confirmed", "The command asked for a confirmation, and got none", "Pass `--yes`");
    public static readonly ReasonCode DoesNotFollow = AnswersGroup.Add(
        "does-not-follow", "`mysqlha wait` waits for a member that does not follow the leader yet", "Wait, or run `mysqlha explain`");

    internal static readonly ReasonGroup SettingsGroup = new("Configuration of all nodes");

    public static readonly ReasonCode Configuration = SettingsGroup.Add(
        "configuration", "The configuration was changed", "Nothing; `mysqlha config` shows which nodes have applied it");
    public static readonly ReasonCode ConfigurationRefused = SettingsGroup.Add(
        "configuration-refused",
        "A node's `mysqld` does not accept a setting, or did not start with this version and was started with the last working one",
        "Remove the setting that the message names with `mysqlha config unset`, or choose a value that this machine supports");
    public static readonly ReasonCode RestartPending = SettingsGroup.Add(
        "restart-pending", "Settings take effect at the next start of this `mysqld`",
        "`mysqlha restart-mysqld --rolling` when it suits you");
    public static readonly ReasonCode CanBeSet = SettingsGroup.Add(
        "can-be-set", "Dry run: the change would be accepted", "Repeat without `--dry-run`");
    public static readonly ReasonCode NothingChanges = SettingsGroup.Add(
        "nothing-changes", "All settings already have these values, which counts as done; or the request names none", "Nothing");
    public static readonly ReasonCode BadName = SettingsGroup.Add(
        "bad-name", "This is not the name of a setting, or the value is not one line of text", "Correct it");
    public static readonly ReasonCode BadValue = SettingsGroup.AddLikeLast("bad-value");
    public static readonly ReasonCode NotSet = SettingsGroup.Add(
        "not-set", "The setting that you want to remove is not set", "See `mysqlha config`");
    public static readonly ReasonCode SetAndUnset = SettingsGroup.Add(
        "set-and-unset", "The same setting is in both lists", "Remove it from one");
    public static readonly ReasonCode TooMany = SettingsGroup.Add(
        "too-many", "There are more settings than the cluster can store", "Unset some");
    public static readonly ReasonCode OtherVersion = SettingsGroup.Add(
        "other-version", "Somebody has changed the configuration since you read it",
        "Read it again, then repeat the request with that version");
    public static readonly ReasonCode NotTried = SettingsGroup.Add(
        "not-tried", "The leader could not test the settings, or not in time. Nothing was changed",
        "Repeat the request, or read the leader's log");

    internal static readonly ReasonGroup RestartsGroup = new("Restarts and reboots");

    public static readonly ReasonCode Restart = RestartsGroup.Add("restart", "A requested restart begins", "Wait");
    public static readonly ReasonCode Restarting = RestartsGroup.Add(
        "restarting", "Another node is being restarted, so this one cannot be restarted yet", "Wait until the other one follows");
    public static readonly ReasonCode Restarted = RestartsGroup.Add("restarted", "The restart is complete and the node follows", "Nothing");
    public static readonly ReasonCode RollingRestart = RestartsGroup.Add(
        "rolling-restart", "A rolling restart or reboot begins or is in progress, so a second one is refused",
        "Wait; `mysqlha restart-mysqld --rolling --cancel` ends it");
    public static readonly ReasonCode Rolled = RestartsGroup.Add(
        "rolled", "The rolling restart is complete. No member that is heard still needs a restart",
        "Nothing. If the message names a member that is not heard, check again when it is back");
    public static readonly ReasonCode RollingStopped = RestartsGroup.Add(
        "rolling-stopped",
        "The rolling restart or reboot stopped early. The current step was completed, unless the message says that a node is not back "
        + "or may still be restarted",
        "Fix the reason, then run `mysqlha restart-mysqld --rolling` again");
    public static readonly ReasonCode DriverLost = RestartsGroup.Add(
        "driver-lost", "The rolling restart ended because the controller that ran it was lost", "Find that node, then repeat the request");
    public static readonly ReasonCode Rebooting = RestartsGroup.Add(
        "rebooting", "A rolling reboot has taken this node out of service", "Wait");
    public static readonly ReasonCode Rebooted = RestartsGroup.Add(
        "rebooted", "The rolling reboot is over. The message names machines that still need a reboot", "Nothing");
    public static readonly ReasonCode RebootStopped = RestartsGroup.Add(
        "reboot-stopped", "A node has not returned from a rolling reboot, and no other one is rebooted",
        "Start, repair or replace its machine", "operation/reboots.md#a-node-does-not-return");
    public static readonly ReasonCode NotRebooted = RestartsGroup.Add(
        "not-rebooted", "A node got the order to reboot, but its machine still runs",
        "Read `journalctl -u mysqlha` and `systemd-inhibit --list` there");
    public static readonly ReasonCode CannotReboot = RestartsGroup.Add(
        "cannot-reboot", "The agent does not run under a unit that reboots the machine for it", "Use the package's unit",
        "operation/reboots.md#without-root");
    public static readonly ReasonCode NotTaken = RestartsGroup.Add(
        "not-taken", "A `mysqld` was restarted, but the settings did not take effect", "`mysqlha config` says why");
    public static readonly ReasonCode StillWaits = RestartsGroup.AddLikeLast("still-waits");
    public static readonly ReasonCode NotBack = RestartsGroup.Add(
        "not-back", "A node does not follow again after ten minutes without progress", "Read its log; `mysqlha status`");
    public static readonly ReasonCode NotHandedOver = RestartsGroup.AddLikeLast("not-handed-over");
    public static readonly ReasonCode CanRoll = RestartsGroup.Add(
        "can-roll", "Dry run: the order of the restarts", "Repeat without `--dry-run`");
    public static readonly ReasonCode NothingWaits = RestartsGroup.Add(
        "nothing-waits", "No `mysqld` needs a restart, or no machine a reboot", "Nothing; `--all` restarts all of them anyway");
    public static readonly ReasonCode Follows = RestartsGroup.Add(
        "follows", "The node does not lead, so its restart does not interrupt writes", "Repeat without `--interrupt-writes`");
    public static readonly ReasonCode LeadsAlone = RestartsGroup.Add(
        "leads-alone", "The node is the only voter and cannot hand over",
        "`mysqlha restart-mysqld N --interrupt-writes` when writes may pause");

    internal static readonly ReasonGroup LinksAndUpgradesGroup = new("Links and upgrades");

    public static readonly ReasonCode Link = LinksAndUpgradesGroup.Add(
        "link", "The link has a problem. Answers to `mysqlha link` have this code too", "The message has the remedy", "start/link.md");
    public static readonly ReasonCode Standby = LinksAndUpgradesGroup.Add(
        "standby", "The cluster's role as a primary or a standby is the cause. Answers to `mysqlha promote` have this code too",
        "See `mysqlha standby status`", "operation/standby.md");
    public static readonly ReasonCode StandbyBehind = LinksAndUpgradesGroup.Add(
        "standby-behind", "The standby is not ready for its promotion yet", "Repeat the request", "operation/standby.md");
    public static readonly ReasonCode StandbyIncomplete = LinksAndUpgradesGroup.Add(
        "standby-incomplete", "The standby cannot apply the primary's archived log to its end",
        "Wait until it follows again, or give up the rest with `--force --accept-data-loss`", "operation/standby.md");
    public static readonly ReasonCode StandbyDiffers = LinksAndUpgradesGroup.Add(
        "standby-differs", "The standby's rows or settings may differ from the primary's, so applications could get wrong data",
        "The message has the remedy; `--accept-data-loss` promotes all the same", "operation/standby.md");
    public static readonly ReasonCode PrimarySilent = LinksAndUpgradesGroup.Add(
        "primary-silent", "The primary does not answer, so a promotion may lose its last commits",
        "Make sure that it takes no writes, and add `--accept-data-loss`", "operation/standby.md");
    public static readonly ReasonCode Upgrade = LinksAndUpgradesGroup.Add(
        "upgrade", "An upgrade of MySQL is open. Answers to `mysqlha upgrade` have this code too", "`mysqlha upgrade` shows it",
        "operation/upgrade.md");
    public static readonly ReasonCode UpgradeContinues = LinksAndUpgradesGroup.Add(
        "upgrade-continues", "The requested upgrade is under way already", "Nothing");
    public static readonly ReasonCode MixedSeries = LinksAndUpgradesGroup.Add(
        "mixed-series", "The nodes run different series of MySQL", "Upgrade the older ones", "operation/upgrade.md");
    public static readonly ReasonCode NewerSeries = LinksAndUpgradesGroup.Add(
        "newer-series", "The node should not lead, because too many voters run an older series of MySQL", "Upgrade the older ones",
        "operation/upgrade.md");
    public static readonly ReasonCode NotEmpty = LinksAndUpgradesGroup.Add(
        "not-empty", "A link can begin only in a cluster without tables", "Drop your schemas, or use a new cluster");
}
