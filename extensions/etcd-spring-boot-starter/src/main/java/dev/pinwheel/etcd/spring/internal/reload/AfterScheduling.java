package dev.pinwheel.etcd.spring.internal.reload;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Tells {@link JobInstances} when Spring has scheduled a bean's jobs. Spring's scheduling processor is a
 * {@link MergedBeanDefinitionPostProcessor}, and those run last, so this class must also be one to run after it.
 */
final class AfterScheduling implements MergedBeanDefinitionPostProcessor, BeanFactoryAware {
    @SuppressWarnings("NullAway.Init") // Spring sets it through a callback before using this bean.
    private JobInstances instances;

    @Override
    public void setBeanFactory(BeanFactory factory) {
        instances = factory.getBean(JobInstances.BEAN, JobInstances.class);
    }

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {}

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        instances.onScheduled(bean, name);
        return bean;
    }
}
