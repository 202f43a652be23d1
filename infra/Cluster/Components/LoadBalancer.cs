using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>
/// A network load balancer in front of the agents' proxies, with each of their ports. It checks only node health: the proxies learn of a
/// new leader long before a health check could.
/// </summary>
internal sealed class LoadBalancer : ComponentResource
{
    /// <summary>Seconds; the minimum of AWS's range (5 to 300). Two consecutive results decide.</summary>
    private const int CheckEvery = 5;

    private const int CheckTimeout = 3;
    private const int ChecksToDecide = 2;

    /// <summary>Idle timeout in seconds; the maximum of AWS's range (60 to 6000), because pooled connections are often idle.</summary>
    private const int Idle = 6000;

    /// <summary>For how many seconds an unhealthy node keeps its sessions; the maximum of AWS's range (0 to 360000).</summary>
    private const int KeepSessions = 360_000;

    private readonly ClusterPlan _plan;
    private readonly ClusterNetwork _network;
    private readonly IReadOnlyList<NodeMachine> _machines;
    private readonly string _name;

    public LoadBalancer(
        string name, ClusterPlan plan, ClusterNetwork network, Output<string> groupId, IReadOnlyList<NodeMachine> machines,
        ComponentResourceOptions? options = null)
        : base("mysqlha:infra:LoadBalancer", plan.Resource(name), options)
    {
        (_name, _plan, _network, _machines) = (name, plan, network, machines);
        var balancer = new Aws.LB.LoadBalancer(plan.Resource($"{name}-nlb"), new Aws.LB.LoadBalancerArgs
        {
            Name = Tags.ShortName(plan, Tags.Balancer),
            LoadBalancerType = "network",
            Internal = plan.Settings.LoadBalancer == "internal",
            // A zone often has one node. When that fails, clients that still use the zone's address reach the others.
            EnableCrossZoneLoadBalancing = true,
            Subnets = plan.Subnets.Select(subnet => network.SubnetIn(subnet.Zone)).ToArray(),
            SecurityGroups = { groupId },
            Tags = Tags.Of(plan, name),
        }, new CustomResourceOptions
        {
            Parent = this,
            DependsOn = { network },
            // A target group belongs to one balancer at a time, so the old balancer and its listeners must be deleted first.
            DeleteBeforeReplace = true,
        });
        Listen(balancer, "writers", Ports.Writers);
        Listen(balancer, "readers", Ports.Readers);
        Listen(balancer, "sessions", Ports.Sessions);
        Listen(balancer, "binlog", Ports.Binlog);
        Host = balancer.DnsName;
        WriterEndpoint = balancer.DnsName.Apply(host => $"{host}:{Ports.Writers}");
        ReaderEndpoint = balancer.DnsName.Apply(host => $"{host}:{Ports.Readers}");
        SessionEndpoint = balancer.DnsName.Apply(host => $"{host}:{Ports.Sessions}");
        BinlogEndpoint = balancer.DnsName.Apply(host => $"{host}:{Ports.Binlog}");
        RegisterOutputs();
    }

    public Output<string> Host { get; }

    /// <summary>host:port of the current leader.</summary>
    public Output<string> WriterEndpoint { get; }

    /// <summary>host:port of the followers.</summary>
    public Output<string> ReaderEndpoint { get; }

    /// <summary>host:port of the session proxies.</summary>
    public Output<string> SessionEndpoint { get; }

    /// <summary>host:port for readers of the binary log.</summary>
    public Output<string> BinlogEndpoint { get; }

    private void Listen(Aws.LB.LoadBalancer balancer, string what, int port)
    {
        var check = new Aws.LB.Inputs.TargetGroupHealthCheckArgs
        {
            Protocol = "HTTP",
            Port = $"{Ports.Http}",
            Interval = CheckEvery,
            Timeout = CheckTimeout,
            HealthyThreshold = ChecksToDecide,
            UnhealthyThreshold = ChecksToDecide,
        };
        var unhealthy = new Aws.LB.Inputs.TargetGroupTargetHealthStateArgs();
        if (port == Ports.Sessions)
        {
            // A session proxy serves while its node's mysqld or agent restarts.
            // Agents up to 0.4.0 do not know the path, and count as healthy.
            (check.Path, check.Matcher) = ("/sessions", "200-499");
            (unhealthy.EnableUnhealthyConnectionTermination, unhealthy.UnhealthyDrainingInterval) = (false, KeepSessions);
        }
        else
        {
            (check.Path, check.Matcher) = ("/readiness", "200");
            unhealthy.EnableUnhealthyConnectionTermination = true;
        }

        // With the client's address, two connections from one address and port collide if different zones send them to one node.
        // Without it, every client gets the accounts that are limited to the load balancer's network.
        var child = new CustomResourceOptions { Parent = this };
        var nodes = new Aws.LB.TargetGroup(_plan.Resource($"{_name}-{what}"), new Aws.LB.TargetGroupArgs
        {
            Name = Tags.ShortName(_plan, what),
            VpcId = _network.VpcId,
            TargetType = "instance",
            Protocol = "TCP",
            Port = port,
            PreserveClientIp = _plan.Settings.PreservesClientIp ? "true" : "false",
            HealthCheck = check,
            TargetHealthStates = { unhealthy },
            // A machine leaves the cluster before it is removed, so there is nothing to drain.
            DeregistrationDelay = 0,
            ConnectionTermination = true,
            Tags = Tags.Of(_plan, $"{_name}-{what}"),
        }, child);
        foreach (var machine in _machines)
        {
            _ = new Aws.LB.TargetGroupAttachment(_plan.Resource($"{_name}-{what}-{machine.Node.Name}"), new Aws.LB.TargetGroupAttachmentArgs
            {
                TargetGroupArn = nodes.Arn,
                TargetId = machine.InstanceId,
                Port = port,
            }, child);
        }

        _ = new Aws.LB.Listener(_plan.Resource($"{_name}-{what}-port"), new Aws.LB.ListenerArgs
        {
            LoadBalancerArn = balancer.Arn,
            Protocol = "TCP",
            Port = port,
            TcpIdleTimeoutSeconds = Idle,
            DefaultActions = { new Aws.LB.Inputs.ListenerDefaultActionArgs { Type = "forward", TargetGroupArn = nodes.Arn } },
        }, child);
    }
}
