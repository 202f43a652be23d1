namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>Pulumi's type tokens for the stack's resources.</summary>
internal static class Types
{
    public const string Vpc = "aws:ec2/vpc:Vpc";
    public const string Subnet = "aws:ec2/subnet:Subnet";
    public const string Gateway = "aws:ec2/internetGateway:InternetGateway";
    public const string Route = "aws:ec2/route:Route";
    public const string RouteTable = "aws:ec2/routeTable:RouteTable";
    public const string RouteTableAssociation = "aws:ec2/routeTableAssociation:RouteTableAssociation";
    public const string SecurityGroup = "aws:ec2/securityGroup:SecurityGroup";
    public const string KeyPair = "aws:ec2/keyPair:KeyPair";
    public const string Volume = "aws:ebs/volume:Volume";
    public const string Instance = "aws:ec2/instance:Instance";
    public const string InstanceState = "aws:ec2transitgateway/instanceState:InstanceState";
    public const string Attachment = "aws:ec2/volumeAttachment:VolumeAttachment";
    public const string Address = "aws:ec2/eip:Eip";
    public const string AddressAssociation = "aws:ec2/eipAssociation:EipAssociation";
    public const string Balancer = "aws:lb/loadBalancer:LoadBalancer";
    public const string TargetGroup = "aws:lb/targetGroup:TargetGroup";
    public const string Target = "aws:lb/targetGroupAttachment:TargetGroupAttachment";
    public const string Listener = "aws:lb/listener:Listener";
    public const string Bucket = "aws:s3/bucket:Bucket";
    public const string Versioning = "aws:s3/bucketVersioning:BucketVersioning";
    public const string Encryption = "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration";
    public const string AccessBlock = "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock";
    public const string BucketPolicy = "aws:s3/bucketPolicy:BucketPolicy";
    public const string LifeCycle = "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration";
    public const string ObjectLock = "aws:s3/bucketObjectLockConfiguration:BucketObjectLockConfiguration";
    public const string Role = "aws:iam/role:Role";
    public const string RolePolicy = "aws:iam/rolePolicy:RolePolicy";
    public const string Profile = "aws:iam/instanceProfile:InstanceProfile";
    public const string Secret = "aws:secretsmanager/secret:Secret";
    public const string SecretVersion = "aws:secretsmanager/secretVersion:SecretVersion";
    public const string Topic = "aws:sns/topic:Topic";
    public const string Subscription = "aws:sns/topicSubscription:TopicSubscription";
    public const string Alarm = "aws:cloudwatch/metricAlarm:MetricAlarm";
    public const string RemoteCommand = "command:remote:Command";
    public const string Copy = "command:remote:CopyToRemote";
    public const string LocalCommand = "command:local:Command";

    public static IReadOnlyList<string> OfAws { get; } =
    [
        Vpc, Subnet, Gateway, Route, RouteTable, RouteTableAssociation, SecurityGroup, KeyPair, Volume, Instance, InstanceState, Attachment,
        Address, AddressAssociation, Balancer, TargetGroup, Target, Listener, Bucket, Versioning, Encryption, AccessBlock, BucketPolicy,
        LifeCycle, ObjectLock, Role, RolePolicy, Profile, Secret, SecretVersion, Topic, Subscription, Alarm,
    ];
}
