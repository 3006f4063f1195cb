package io.berth.placement.state;

/**
 * Sums over the active workers that report their load, and the number of tenants that compete for
 * their CPUs. They follow from the tables, and are rebuilt after a snapshot is loaded.
 */
public final class FleetCpu {
    private final WorkerTable workers;
    private final TenantTable tenants;

    private int reporting;
    private long available;
    private int withSpeed;
    private long speeds;
    private int meanSpeed;
    private int faulty;
    private int activeTenants;

    FleetCpu(final WorkerTable workers, final TenantTable tenants) {
        this.workers = workers;
        this.tenants = tenants;
    }

    /** Adds an active worker to the sums (1), or takes it out (-1). */
    public void count(final int worker, final int sign) {
        if (workers.get(worker, WorkerTable.AVAILABLE_CPU) > 0) {
            final int speed = workers.get(worker, WorkerTable.SPEED);
            reporting += sign;
            available += (long) sign * workers.get(worker, WorkerTable.AVAILABLE_CPU);
            withSpeed += speed > 0 ? sign : 0;
            speeds += (long) sign * speed;
            meanSpeed = withSpeed == 0 ? 0 : (int) (speeds / withSpeed);
            faulty += sign * workers.get(worker, WorkerTable.FAULTY);
        }
    }

    /** Records that a function of the tenant took its first slot (1) or freed its last (-1). */
    public void functionActive(final int tenant, final int sign) {
        final int before = tenants.get(tenant, TenantTable.ACTIVE_FUNCTIONS);
        tenants.set(tenant, TenantTable.ACTIVE_FUNCTIONS, before + sign);
        if (before == 0 || before + sign == 0) {
            activeTenants += sign;
        }
    }

    /** Whether any active worker reports its load. */
    public boolean isKnown() {
        return reporting > 0;
    }

    /** Millicores that are available on the average worker; 0 if none reports. */
    public long meanAvailable() {
        return reporting == 0 ? 0 : available / reporting;
    }

    /** The speed of the average worker; 0 if none is known. */
    public int meanSpeed() {
        return meanSpeed;
    }

    /** The tenants that hold a slot. */
    public int activeTenants() {
        return activeTenants;
    }

    /** Active workers that report a fault of their host. */
    public int faulty() {
        return faulty;
    }

    /**
     * Millicores for one function of the tenant, if tenants and then functions share equally.
     *
     * @param isActive whether the function holds a slot, and so is counted already.
     */
    public long fairShare(final int tenant, final boolean isActive) {
        final int counted = tenants.get(tenant, TenantTable.ACTIVE_FUNCTIONS);
        return available
                / (counted == 0 ? activeTenants + 1 : activeTenants)
                / (isActive ? counted : counted + 1);
    }

    /** Returns whether the sums equal those of a fresh recount. */
    boolean isSameAs(final FleetCpu recounted, final int recountedTenants) {
        return reporting == recounted.reporting
                && available == recounted.available
                && withSpeed == recounted.withSpeed
                && speeds == recounted.speeds
                && faulty == recounted.faulty
                && activeTenants == recountedTenants;
    }
}
